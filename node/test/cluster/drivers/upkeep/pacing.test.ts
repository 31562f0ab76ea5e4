import assert from "node:assert/strict";
import { describe, it } from "mocha";
import { finish } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { ingest } from "../../../../src/api/etcd/ingest-stream.ts";
import { Pacing, pacingLimits } from "../../../../src/cluster/drivers/upkeep/pacing.ts";
import { writeChanges } from "../../../../src/cluster/drivers/write-changes.ts";
import { aCompaction, aPut } from "../../mvcc/a-cluster.ts";
import { ACluster, put } from "../a-cluster.ts";

const settled = () => new Promise((resolve) => setImmediate(resolve));

function aBatch(sequence: number, { count = 1000, from = 0, step = 1, value = "v" } = {}) {
  const keyOf = (at: number) => String(from + at * step).padStart(6, "0");
  const puts = Array.from({ length: count }, (_, at) => aPut(`${keyOf(at)}=${value}`).put);
  return { client: 1n, sequence: BigInt(sequence), puts };
}

/** Fifty batches of 1,000 puts wait; `ends` has one function for each that was admitted. */
function aPacing({ wakesAtOnce = true } = {}) {
  const state = { machine: { revision: 1 } };
  const [table, checkpoints] = [{ isCongested: false }, { isSavingBehind: false }];
  const syncs = { slowdown: 1 };
  const parts = { nowMs: 0, restsMs: [], wakes: [], state, table, checkpoints, syncs };
  const pacing = new Pacing({
    ...parts,
    clock: { monotonicMs: () => parts.nowMs },
    timers: {
      pause: async () => {},
      after: (ms, done) => {
        parts.restsMs.push(ms);
        if (wakesAtOnce) done();
        else parts.wakes.push(done);
      },
    },
  });
  const ends = [];
  const offer = async (finished = 50) => {
    for (let at = 0; at < finished; at++) await pacing.admit(1, async () => {});
    for (let at = 0; at < 50; at++) {
      void pacing.admit(1000, () => new Promise((resolve) => ends.push(() => resolve(at))));
    }
    return settled();
  };
  const apply = ({ ms, writes = true }) => {
    const request = { ...etcd.internalRaftRequestWire.empty(), bulkBatch: aBatch(1) };
    const applying = (function* () {
      yield;
      parts.nowMs += ms;
      if (writes) state.machine.revision++;
    })();
    finish(pacing.observed(request, applying));
  };
  return { parts, pacing, ends, offer, apply };
}

describe("pacing", () => {
  it("admits fewer batches beside other clients, and one at a time once they are slow", async () => {
    const alone = aPacing();
    await alone.offer();
    assert.equal(alone.ends.length, 20);
    const { pacing, ends, offer, apply } = aPacing();
    pacing.noteClient();
    await offer();
    assert.equal(ends.length, 2);
    apply({ ms: 100 });
    for (const end of ends.splice(0)) end();
    await settled();
    assert.equal(ends.length, 1);
    pacing.close();
    await settled();
    assert.equal(ends.length, 48);
  });

  it("rests after a batch while syncs are slow, for a bounded time, beside clients", async () => {
    const { parts, pacing, ends, offer } = aPacing({ wakesAtOnce: false });
    const take = (ms: number) => pacing.admit(1, async () => void (parts.nowMs += ms));
    parts.syncs.slowdown = 3;
    await take(5000);
    pacing.noteClient();
    parts.syncs.slowdown = 1;
    await take(5000);
    assert.deepEqual(parts.restsMs, []);
    parts.syncs.slowdown = 3;
    await take(10);
    parts.wakes.pop()();
    await pacing.admit(1, async (prepared) => {
      parts.nowMs += 400;
      prepared();
    });
    await pacing.admit(1, async () => {
      parts.nowMs += 5000;
      for (let tick = 0; tick < pacingLimits.stuckTicks; tick++) pacing.tick();
    });
    assert.deepEqual(parts.restsMs, [20, pacingLimits.restMsMax]);
    await offer(0);
    assert.equal(ends.length, 0);
    parts.wakes.pop()();
    await settled();
    assert.equal(ends.length, 2);
  });

  it("does not take the speed of resent batches for that of new ones", async () => {
    const { ends, offer, apply } = aPacing();
    apply({ ms: 100 });
    for (let resent = 0; resent < 50; resent++) apply({ ms: 0, writes: false });
    await offer();
    assert.equal(ends.length, 2);
  });

  it("admits nothing while a checkpoint is behind, and starts slowly", async () => {
    const { parts, pacing, ends, offer } = aPacing();
    parts.checkpoints.isSavingBehind = true;
    await offer(0);
    assert.equal(ends.length, 0);
    parts.checkpoints.isSavingBehind = false;
    pacing.admitWaiting();
    await settled();
    assert.equal(ends.length, 1);
    ends.pop()();
    await settled();
    assert.equal(ends.length, 2);
  });

  it("holds batches and cleaning back from a congested table, beside clients", async () => {
    const { parts, pacing, ends, offer } = aPacing();
    parts.table.isCongested = true;
    pacing.noteClient();
    await offer(0);
    await pacing.rest(3);
    assert.deepEqual([ends.length, parts.restsMs], [0, [pacingLimits.restMsMax]]);
    parts.table.isCongested = false;
    pacing.tick();
    await settled();
    assert.equal(ends.length, 1);
  });

  it("passes batches that are stuck, unless they are being applied", async () => {
    const { parts, pacing, ends, offer } = aPacing();
    await offer();
    for (const [applying, admitted] of [
      [Promise.resolve(), 20],
      [undefined, 40],
    ]) {
      parts.state.applying = applying;
      for (let tick = 0; tick < pacingLimits.stuckTicks; tick++) pacing.tick();
      await settled();
      assert.equal(ends.length, admitted);
    }
  });

  it("rests background work only while there are clients", async () => {
    const { parts, pacing } = aPacing();
    await pacing.rest(3);
    pacing.noteClient();
    await pacing.rest(4);
    parts.syncs.slowdown = 3;
    await pacing.rest(4);
    for (let tick = 0; tick < pacingLimits.presenceTicks; tick++) pacing.tick();
    await pacing.rest(5);
    assert.deepEqual(parts.restsMs, [4, 20]);
  });
});

describe("a cluster with background work", () => {
  it("lets a put pass a bulk stream that its table cannot keep up with", async () => {
    const cluster = new ACluster({ size: 3 });
    cluster.cacheBytes = 65_536;
    cluster.tableWriteMs = 20;
    await cluster.world.finish(async () => {
      await cluster.startAll();
      await cluster.sleep(5000);
      const backend = cluster.member("m0");
      await put(cluster.member("m1"), ["probe", "1"]);
      const value = "v".repeat(100);
      const batches = Array.from({ length: 20 }, (_, at) => aBatch(at + 1, { count: 200, value }));
      const receipts = [];
      const propose = async (request) => (await backend.propose(request)).value;
      const call = {
        requestBytes: 1,
        decodedBytes: 1,
        signal: { aborted: false },
        receive: async () => batches.shift(),
        send: async ({ sequence }) => void receipts.push(sequence),
      };
      const ingesting = ingest(
        { backend, propose, header: () => undefined, isAnonymous: () => false },
        call,
      );
      let passedMax = 0;
      for (await cluster.sleep(1); receipts.length < 20; await cluster.sleep(20)) {
        const before = backend.machine.revision;
        const { revision } = await put(cluster.member("m1"), ["probe", "1"]);
        passedMax = Math.max(passedMax, revision - before - 1);
      }
      await ingesting;
      assert.ok(passedMax <= 5, `a put waited for ${passedMax} batches`);
      assert.deepEqual(cluster.failures, []);
    });
  });

  it("cleans more slowly after its log was slow to sync, and recovers", async () => {
    const cluster = new ACluster({ size: 1 });
    await cluster.world.finish(async () => {
      await cluster.start("m0");
      const member = cluster.member("m0");
      const restMs = async () => {
        await put(member, ["probe", "1"]);
        const startMs = cluster.world.nowMs;
        await member.pacing.rest(100);
        return Math.round((cluster.world.nowMs - startMs) / 100) * 100;
      };
      assert.equal(await restMs(), 100);
      cluster.world.disk("m0").setDelays(80, 80);
      assert.equal(await restMs(), 700);
      cluster.world.disk("m0").setDelays(200, 200);
      assert.equal(await restMs(), pacingLimits.restMsMax);
      cluster.world.disk("m0").setDelays();
      await cluster.sleep(60_000);
      assert.equal(await restMs(), 500);
      await cluster.sleep(100_000);
      assert.equal(await restMs(), 100);
    });
  });

  it("takes a read of keys for a client, but not a barrier of the node's own", async () => {
    const cluster = new ACluster({ size: 1 });
    await cluster.world.finish(async () => {
      await cluster.start("m0");
      await cluster.sleep(5000);
      const member = cluster.member("m0");
      await member.readBarrier();
      assert.equal(member.pacing.hasClients, false);
      await member.readBarrier({ range: etcd.rangeRequestWire.empty() });
      assert.equal(member.pacing.hasClients, true);
    });
  });

  it("rewrites the blocks of a compaction in batches of a checkpoint's size", async () => {
    const cluster = new ACluster({ size: 1 });
    let bytesMax = 0;
    await cluster.world.finish(async () => {
      await cluster.start("m0");
      const member = cluster.member("m0");
      const value = "v".repeat(1000);
      for (let at = 0; at < 10; at++) {
        await member.propose({ bulkBatch: aBatch(at + 1, { from: at * 1000, value }) });
      }
      await member.propose({ bulkBatch: aBatch(11, { count: 2000, step: 5 }) });
      await member.defragment();
      cluster.tableWritten = (batch) => {
        const bytes = batch.reduce((sum, write) => sum + (write.value?.length ?? 0), 0);
        bytesMax = Math.max(bytesMax, bytes);
      };
      await member.propose(aCompaction(member.machine.revision));
      await member.cleaned();
    });
    assert.ok(bytesMax > 2 ** 20 && bytesMax < 6 * 2 ** 20, `a batch had ${bytesMax} bytes`);
  });

  it("pauses a checkpoint after each slow read", async () => {
    let [nowMs, pauses] = [0, 0];
    const writes = (function* () {
      for (; nowMs < 100; nowMs += 10) yield { key: Uint8Array.of(nowMs) };
    })();
    await writeChanges(
      { ahead: [], writes, saved: () => {} },
      {
        table: { write: async () => {} },
        clock: { monotonicMs: () => nowMs },
        timers: { pause: async () => void pauses++ },
      },
    );
    assert.equal(pauses, 9);
  });
});

import assert from "node:assert/strict";
import fc from "fast-check";
import { describe, it } from "mocha";
import { finish, textFromBytes } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { ClusterHandler } from "../../../src/api/etcd/cluster-handler.ts";
import { keyValueMethods } from "../../../src/api/etcd/services/key-value.ts";
import { aCompaction, aDelete, aPut, aRange, aTxn, Cluster, putInside } from "../mvcc/a-cluster.ts";
import { ACluster, get, put } from "./a-cluster.ts";

const keyOf = (number: number) => String(number).padStart(6, "0");
const valueOf = (number: number) => `${number}`.padEnd(100, "v");
const caller = { header: () => undefined, signal: new AbortController().signal };

function aBatch(sequence: number, numbers: readonly number[]) {
  const puts = numbers.map((number) => aPut(`${keyOf(number)}=${valueOf(number)}`).put);
  return { bulkBatch: { client: 1n, sequence: BigInt(sequence), puts } };
}

function batchesOf(keys: number) {
  return Array.from({ length: keys / 500 }, (_, batch) => {
    const numbers = Array.from({ length: 500 }, (__, at) => batch * 500 + at);
    return aBatch(batch + 1, numbers);
  });
}

/** Runs work as a driver does: it awaits what a step yields. */
async function driven(work) {
  for (let step = work.next(); ; step = work.next()) {
    if (step.done === true) return step.value;
    await step.value;
  }
}

/** Members with empty caches, which have found their disks slow. */
async function onSlowDisks(test, { size = 1, keys = 10_000, cacheBytes } = {}) {
  const cluster = new ACluster({ size });
  cluster.cacheBytes = cacheBytes;
  await cluster.world.finish(async () => {
    await cluster.startAll();
    await cluster.sleep(size === 1 ? 500 : 5000);
    for (const batch of batchesOf(keys)) await cluster.member("m0").propose(batch);
    await cluster.sleep(500);
    for (const member of cluster.members.values()) await member.stop();
    await cluster.startAll();
    await cluster.sleep(size === 1 ? 500 : 5000);
    // The first write after a start reads the end of the list of blocks.
    if (size > 1) await put(cluster.member("m0"), ["probe", "1"]).then(() => cluster.sleep(500));
    cluster.tableReadMs = 1;
    for (const member of cluster.members.values()) {
      for (let number = 0; number < 1000; number += 100) await get(member, keyOf(number));
      assert.ok(member.machine.reads.isPrefetchDue);
    }
    const before = new Map(cluster.blockedMs);
    const blockedMs = () =>
      cluster.names.map((one) => cluster.blockedMs.get(one) - before.get(one));
    await test({ cluster, member: cluster.member("m0"), blockedMs });
    assert.deepEqual(cluster.failures, []);
  });
}

function readerOf(backend) {
  const methods = keyValueMethods(new ClusterHandler({ backend, nowSecond: () => 0 }));
  return async (request) => {
    const bytes = etcd.rangeRequestWire.encode(request);
    const response = await methods["/etcdserverpb.KV/Range"].answer(bytes, caller);
    return etcd.rangeResponseWire.decode(response).kvs.map(({ value }) => textFromBytes(value));
  };
}

describe("a member with a slow disk", () => {
  it("answers a cached read while uncached ones wait, and blocks for none of them", () =>
    onSlowDisks(async ({ cluster, member, blockedMs }) => {
      const read = readerOf(member);
      await read(aRange(keyOf(0)));
      const numbers = Array.from({ length: 60 }, (_, at) => 1000 + at * 150);
      const cold = numbers.map((number) => read(aRange(keyOf(number), { serializable: true })));
      const { nowMs } = cluster.world;
      assert.deepEqual(await read(aRange(keyOf(0), { serializable: true })), [valueOf(0)]);
      assert.equal(cluster.world.nowMs, nowMs);
      assert.deepEqual((await Promise.all(cold)).flat(), numbers.map(valueOf));
      assert.deepEqual(blockedMs(), [0]);
    }));

  it("reads nothing for a caller without permission", () =>
    onSlowDisks(async ({ member }) => {
      const { auth, storage } = member.machine;
      Object.defineProperty(auth, "isEnabled", { value: true });
      auth.check = () => new Error("denied");
      const { reads } = storage.cache;
      await assert.rejects(readerOf(member)(aRange(keyOf(5000))), /denied/);
      assert.equal(storage.cache.reads, reads);
    }));

  it("prefetches the blocks of a hash and of a range", () =>
    onSlowDisks(async ({ member: { machine }, blockedMs }) => {
      const model = new Cluster();
      for (const batch of batchesOf(10_000)) model.tell(batch);
      assert.deepEqual(await driven(machine.hashKv(0n)), finish(model.machine.hashKv(0n)));
      assert.ok(machine.storage.cache.reads > 100 && blockedMs()[0] < 10, `${blockedMs()} ms`);
    }).then(() =>
      onSlowDisks(async ({ member: { machine }, blockedMs }) => {
        const all = aRange([keyOf(0), keyOf(10_000)]);
        // Reads the index, and no value.
        await driven(machine.reads.range({ ...all, minModRevision: 1n << 40n }, undefined));
        const indexMs = blockedMs()[0];
        const { kvs } = etcd.rangeResponseWire.decode(await driven(machine.reads.range(all)));
        assert.deepEqual(
          kvs.map(({ value }) => textFromBytes(value)),
          Array.from({ length: 10_000 }, (_, at) => valueOf(at)),
        );
        assert.equal(blockedMs()[0], indexMs);
      }),
    ));

  it("makes long work yield after each read that does block", () =>
    onSlowDisks(async ({ member: { machine } }) => {
      const { cache } = machine.storage;
      cache.isPauseDue();
      assert.equal(cache.isPauseDue(), false);
      assert.equal(machine.readAhead(keyOf(7000)), true);
      assert.equal(cache.isPauseDue(), true);
    }));

  it("has every member fetch the pages of a put and of a bulk batch before applying them", () =>
    onSlowDisks(
      async ({ cluster, member, blockedMs }) => {
        // No sync of the log is that quick.
        cluster.tableReadMs = 0.001;
        const readsOf = () => [...cluster.members.values()].map((one) => one.machine.storage.cache);
        const before = readsOf().map(({ reads }) => reads);
        for (const number of [3000, 6000, 9000]) await put(member, [keyOf(number), "new"]);
        const scattered = Array.from({ length: 50 }, (_, at) => 200 * at + 77);
        const batch = aBatch(21, scattered);
        await member.readAhead.prepare(batch.bulkBatch);
        await member.propose(batch);
        await cluster.sleep(500);
        assert.ok(readsOf().every(({ reads }, at) => reads - before[at] >= 40));
        assert.deepEqual(blockedMs(), [0, 0, 0]);
      },
      { size: 3 },
    ));

  it("keeps a read from queueing behind the pages of many appended entries", () =>
    onSlowDisks(
      async ({ cluster, member }) => {
        for (let first = 1000; first < 40_000; first += 1000) {
          const failure = Array.from({ length: 20 }, (_, at) => putInside(keyOf(first + 50 * at)));
          const request = { ...etcd.internalRaftRequestWire.empty(), ...aTxn({ failure }) };
          const data = etcd.internalRaftRequestWire.encode(request);
          member.readAhead.appended([{ type: 0, data }]);
        }
        const { nowMs } = cluster.world;
        await driven(member.machine.reads.prefetch([{ range: aRange(keyOf(39_990)) }]));
        assert.ok(cluster.world.nowMs - nowMs <= 8, `${cluster.world.nowMs - nowMs} ms`);
      },
      { keys: 40_000 },
    ));

  it("reports a failed read, and goes on", () =>
    onSlowDisks(async ({ cluster, member }) => {
      const read = readerOf(member);
      cluster.tableErrors = { read: new Error("the disk failed") };
      await assert.rejects(read(aRange(keyOf(5000))), /the disk failed/);
      cluster.tableErrors = {};
      assert.deepEqual(await read(aRange(keyOf(5000))), [valueOf(5000)]);
    }));

  it("answers as a store in memory does, beside writes, compactions and checkpoints", async () => {
    const action = fc.tuple(
      fc.constantFrom("put", "put", "delete", "compact", "save", "range", "range", "key", "hash"),
      fc.nat(999),
    );
    const actions = fc.array(action, { minLength: 20, maxLength: 60 });
    const property = fc.asyncProperty(actions, fc.constantFrom(4096, 65_536), (all, cacheBytes) =>
      onSlowDisks((given) => compare(given, all), { keys: 1000, cacheBytes }),
    );
    await fc.assert(property, { numRuns: 15 });
  });
});

async function compare({ member }, actions) {
  const model = new Cluster({ cacheBytes: 2 ** 24 });
  const checks: Promise<unknown[]>[] = [];
  for (const batch of batchesOf(1000)) model.tell(batch);
  const check = (workOf) => {
    const wanted = finish(workOf(model.machine));
    checks.push(driven(workOf(member.machine)).then((found) => [found, wanted]));
  };
  const write = async (request) => {
    model.tell(request);
    await member.propose(request);
  };
  for (const [kind, number] of actions) {
    const [key, end] = [keyOf(number), keyOf(number + 300)];
    if (kind === "put") await write(aPut(`${key}=${valueOf(checks.length)}`));
    if (kind === "delete") await write(aDelete([key, keyOf(number + 40)]));
    if (kind === "compact") await write(aCompaction(model.machine.revision));
    if (kind === "save") await member.defragment();
    if (kind === "range") check(({ reads }) => reads.range(aRange([key, end]), undefined));
    if (kind === "key") {
      await driven(member.machine.reads.prefetch([{ range: aRange(key) }]));
      check(({ reads }) => reads.range(aRange(key), undefined));
    }
    if (kind === "hash") {
      check((machine) => machine.hashKv(0n));
      // A compaction would end it.
      await checks.at(-1);
    }
  }
  for (const [found, wanted] of await Promise.all(checks)) assert.deepEqual(found, wanted);
}

import assert from "node:assert/strict";
import { bytesFromText, finish } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { raiseLevelRequest } from "#cluster/machine";
import { shardMoveMetrics } from "#federation/replication";
import { maintenanceMethods } from "../../../src/api/etcd/services/maintenance.ts";
import { Cluster } from "../../cluster/mvcc/a-cluster.ts";
import { activePassive, federated, keyOf, prefix, puts, recordOf, remote } from "./a-federation.ts";
import { moveAsBefore } from "./older-move.ts";

const { version, create, mod } = etcd.compareTarget;
const whole = { key: prefix, rangeEnd: bytesFromText("/p0") };

/** Four orders that all differ, a tie, and a key that was deleted and created again. */
async function fill(site) {
  for (const record of ["d=1", "b=1", "e=1", "b=2", "a=1", "b=3", "d=2"]) await site.put(record);
  const stale = [await site.get("e"), await site.get("d")];
  await site.delete("e");
  await site.txn({ success: puts("c=1", "f=1") });
  for (const record of ["e=2", "e=3", "d=3", "d=4"]) await site.put(record);
  return stale;
}

async function fieldsAt(site) {
  const { kvs } = await site.range(whole);
  const revisions = kvs.flatMap((kv) => [kv.createRevision, kv.modRevision]);
  const ranks = revisions.map((one) => new Set(revisions.filter((other) => other < one)).size);
  const least = kvs.reduce((low, kv) => (kv.version < low ? kv.version : low), 1n << 60n);
  return { ranks, least, versions: kvs.map((kv) => kv.version - least) };
}

/** More keys than one entry rewrites or deletes, written in an order that differs from theirs. */
async function fillMany(site) {
  for (let round = 0; round < 60; round++) {
    const numbers = Array.from({ length: 100 }, (_, at) => ((100 * round + at) * 7919) % 5000);
    await site.txn({ success: puts(...numbers.map((number) => `${number}=${round}`)) });
  }
}

/** A second member of the site, which restarts from its table amid a copy or a purge. */
function restartingBeside({ backend }) {
  const member = new Cluster({ cacheBytes: 2 ** 20 });
  member.tell(raiseLevelRequest(backend.machine.features.level));
  const propose = backend.propose.bind(backend);
  backend.propose = (request) => {
    member.tell(request);
    const { moves } = member.machine.shards;
    if (request.shardEntry !== undefined && (moves.isPurging || moves.isReceiving)) {
      member.save();
      member.restart();
    }
    return propose(request);
  };
  return member;
}

async function orderAt(site) {
  const { kvs } = await site.range(whole);
  const revisions = kvs.flatMap((kv) => [Number(kv.createRevision), Number(kv.modRevision)]);
  const sorted = [...new Set(revisions)].toSorted((one, other) => one - other);
  const ranks = revisions.map((one) => sorted.indexOf(one));
  return { ranks, keys: kvs.map((kv) => `${recordOf(kv)} ${kv.version}`) };
}

async function assertStaleFails(site, [recreated, overwritten]) {
  const { key } = recreated;
  const compares = [
    { key, target: create, createRevision: recreated.createRevision },
    { key, target: mod, modRevision: recreated.modRevision },
    { key: overwritten.key, target: version, version: overwritten.version },
    { key: overwritten.key, target: mod, modRevision: overwritten.modRevision },
  ];
  for (const compare of compares) {
    const txn = { compare: [{ ...etcd.compareWire.empty(), ...compare }], success: puts("z=1") };
    assert.equal((await site.txn(txn)).succeeded, false);
  }
}

function administer(site, [action, shard]) {
  const request = { ...etcd.shardRequestWire.empty(), shard, prefix };
  return site.replicator.sharding.administer(action, request);
}

function save({ handler }, header) {
  handler.backend.snapshot = () => ReadableStream.from([]);
  return maintenanceMethods(handler)["/etcdserverpb.Maintenance/Snapshot"].serve({
    header: (name) => header?.[name],
    receive: () => Promise.resolve(new Uint8Array()),
    send: () => Promise.resolve(),
  });
}

function metricsOf(site) {
  return shardMoveMetrics(site.backend.machine);
}

async function addShard(root, site) {
  await site.replicator.sharding.join(root.name);
  await administer(root, ["add", site.name]);
}

describe("a key's version and the order of its revisions", () => {
  it(
    "survive moves between shards, there and back",
    federated(async ({ c0, c1 }) => {
      const stale = await fill(c0);
      await addShard(c0, c1);
      for (const shard of ["c1", "c0", "c1"]) {
        const before = await fieldsAt(c0);
        await administer(c0, ["move", shard]);
        assert.deepEqual(await fieldsAt(c0), before);
        await assertStaleFails(c0, stale);
        await c0.put(`a=${shard}`);
      }
    }),
  );

  it(
    "survive moves that take many entries on each side, and leave nothing behind",
    federated(async ({ c0, c1, until }) => {
      const member = restartingBeside(c1);
      await fillMany(c0);
      await addShard(c0, c1);
      const before = await orderAt(c0);
      for (const shard of ["c1", "c0"]) {
        await administer(c0, ["move", shard]);
        assert.deepEqual(await orderAt(c0), before);
      }
      const left = c1.backend.machine;
      await until(() => !left.shards.moves.isPurging);
      assert.equal(left.first({ ...etcd.rangeRequestWire.empty(), ...whole }), undefined);
      assert.equal(left.sizeInUseBytes, 0);
      assert.deepEqual(finish(member.machine.hashKv(0n)), finish(left.hashKv(0n)));
    }),
  );

  it(
    "survive a forced promotion that takes many entries, with other writes between them",
    federated(async ({ c0, c1, share, isolate }) => {
      await fillMany(c0);
      await c0.add({ peers: ["c0", "c1"], mode: activePassive });
      // The first key is measured by now, and the last is not.
      for (const name of ["0", "999"]) await c0.put(`${name}=${"v".repeat(5000)}`);
      await share([activePassive, activePassive]);
      const { ranks } = await orderAt(c0);
      const { kvs } = await c0.range(whole);
      const sizes = kvs.map((kv) => etcd.keyValueWire.encode(kv).length + 13);
      assert.equal(
        Number(c0.status?.bytes),
        sizes.reduce((sum, size) => sum + size),
      );
      isolate(c0);
      await c1.command({ force: { dropsOldCopy: false } });
      assert.equal(c1.status?.role, "promoting");
      await c1.put("/other=1");
      await c1.promote({ isForced: true });
      assert.equal(c1.status?.role, "home");
      assert.deepEqual((await orderAt(c1)).ranks, ranks);
    }),
  );

  for (const mode of [activePassive, remote]) {
    it(
      `survive a series of promotions in mode ${mode}, with writes between them`,
      federated(async ({ c0, c1, c2, share }) => {
        const stale = await fill(c0);
        await share([mode, mode, mode]);
        let home = c0;
        for (const [next, record] of [
          [c1, "b=4"],
          [c2, "g=1"],
          [c0, "a=2"],
        ]) {
          const before = await fieldsAt(home);
          await next.promote();
          assert.deepEqual(await fieldsAt(next), before);
          await assertStaleFails(next, stale);
          await next.put(record);
          home = next;
        }
      }),
    );
  }

  it(
    "keep their order in a forced promotion, and no version of a lost write comes again",
    federated(async ({ c0, c1, c2, share, isolate, settled }) => {
      const stale = await fill(c0);
      await share([activePassive, activePassive, activePassive]);
      const before = await fieldsAt(c0);
      isolate(c0);
      await c0.put("d=lost");
      const lost = await c0.get("d");
      await c1.promote({ isForced: true });
      const after = await fieldsAt(c1);
      assert.deepEqual({ ...after, least: 1n }, before);
      await c1.put("d=5");
      await assertStaleFails(c1, [stale[0], lost]);
      await settled();
      const last = await fieldsAt(c1);
      await c2.promote();
      assert.deepEqual(await fieldsAt(c2), last);
    }),
  );

  for (const order of [
    ["c0", "c1"],
    ["c1", "c0"],
  ]) {
    it(
      `reach a copy from before the upgrade of ${order.join(" and ")}, without a put there`,
      federated(
        async (federation) => {
          const { c0, c1, share, settled } = federation;
          await fill(c0);
          await share([activePassive, activePassive]);
          const [before, { revision }] = [await fieldsAt(c0), c1.backend.machine];
          for (const name of order) {
            await assert.rejects(c1.promote(), { code: "FEATURE_LEVEL_LOW" });
            federation[name].upgrade();
            await settled();
          }
          assert.equal(c1.backend.machine.revision, revision);
          await c1.promote();
          assert.deepEqual(await fieldsAt(c1), before);
        },
        { old: order },
      ),
    );
  }

  it(
    "are not put at risk by a shard of feature level 1",
    federated(
      async ({ c0, c1 }) => {
        await addShard(c0, c1);
        const refusal = { code: "FEATURE_LEVEL_LOW", message: /c1 lacks/ };
        await assert.rejects(administer(c0, ["move", "c1"]), refusal);
      },
      { old: ["c1"] },
    ),
  );
});

describe("a move between shards", () => {
  it(
    "shows in the metrics while it is stuck, and its progress on the target",
    federated(async ({ c0, c1, isolate, network, sleep, until }) => {
      const moving = /^pyralog_shard_move\{move="\d+",prefix="\/p\/",from="c0",to="c1"\} 1$/m;
      await fill(c0);
      await addShard(c0, c1);
      const moved = administer(c0, ["move", "c1"]);
      while (!/^pyralog_shard_move_copied_bytes\{.*\} [1-9]/m.test(metricsOf(c1))) await sleep(1);
      isolate(c1);
      await sleep(20_000);
      for (const site of [c0, c1]) assert.match(metricsOf(site), moving);
      assert.doesNotMatch(metricsOf(c0), /^pyralog_shard_move_copied_bytes/m);
      network.heal();
      await moved;
      await until(() => [c0, c1].every((site) => !/^pyralog/m.test(metricsOf(site))));
    }),
  );

  it(
    "makes older shards refuse a snapshot, unless each is asked for its own keys alone",
    federated(
      async (federation) => {
        const { c0, c1, c2 } = federation;
        await c0.putWith({ key: keyOf("a") });
        for (const site of [c2, c1]) await addShard(c0, site);
        await save(c0);
        await moveAsBefore(federation, { prefix, shard: "c1" });
        for (const [site, other] of [
          [c0, c1],
          [c1, c0],
        ]) {
          const message = new RegExp(`pyralogd backup.*${other.name}`);
          await assert.rejects(save(site), { code: "SNAPSHOT_PARTIAL", message });
          await save(site, { "pyralog-one-shard": "true" });
        }
      },
      { old: ["c2"] },
    ),
  );
});

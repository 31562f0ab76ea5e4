import assert from "node:assert/strict";
import { bytesFromText, emptyBytes } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { alarmType } from "#cluster/mvcc";
import { replicasRestoredNote } from "#cluster/replicas";
import { moveCommandWire, moveLimits } from "#cluster/shards";
import { activeActive, eventsOf, federated, keyOf, prefix, puts } from "../a-federation.ts";
import { administer, put, threeShards } from "../commit/three-shards.ts";
import { moveAsBefore } from "../older-move.ts";

const whole = { key: prefix, rangeEnd: bytesFromText("/p0") };
const movesAt = ({ backend }) => backend.machine.shards.moves;
const shardsAt = ({ backend }) => backend.machine.replicas.routes.shards;

/** `a` is the prefix /p/a, and `a-c` a range. */
function move(site, [keys, shard]) {
  const [from, to] = keys.split("-");
  const end = to === undefined || to === "" ? emptyBytes : keyOf(to);
  const asked = to === undefined ? { prefix: keyOf(from) } : { span: { key: keyOf(from), end } };
  return administer(site, { action: "move", shard, ...asked });
}

async function fill(site, { name, count }) {
  for (let at = 0; at < count; at += 100) {
    const records = Array.from({ length: 100 }, (_, index) => `${name}${at + index}=v`);
    await site.txn({ success: puts(...records) });
  }
}

/** Calls `before` ahead of each entry of a move in the site's log. */
function intercept({ backend }, before) {
  const propose = backend.propose.bind(backend);
  backend.propose = async (request) => {
    const { topic, body } = request.shardEntry ?? {};
    if (topic === "moves") await before(moveCommandWire.decode(body));
    return propose(request);
  };
}

/** The longest time that one of the site's puts took, once `isOver`. */
async function longestPut({ world }, { site, isOver }) {
  let longestMs = 0;
  while (isOver() === false) {
    const startMs = world.nowMs;
    await site.put("b-timed=1");
    longestMs = Math.max(longestMs, world.nowMs - startMs);
  }
  return longestMs;
}

describe("a moved range", () => {
  it(
    "keeps every revision, and its watches miss and repeat nothing",
    threeShards(async ({ c0, c1, c2, sites, until }) => {
      const heard = sites.map((site) => site.watch({ startRevision: 1n }));
      const past = [];
      for (const [keys, shard] of [
        ["b", "c2"],
        ["a-e", "c1"],
        ["", "c2"],
        ["b0-", "c0"],
      ]) {
        for (const name of ["a", "b", "b1", "d"]) await c1.put(`${name}=${shard}`);
        await c2.delete("b1");
        past.push(await c0.range(whole));
        await move(c2, [keys, shard]);
        for (const { header, kvs } of past) {
          assert.deepEqual((await c1.range({ ...whole, revision: header.revision })).kvs, kvs);
        }
      }
      heard.push(c0.watch({ startRevision: 1n }));
      await until(() => heard.every((one) => eventsOf(one).length >= 20));
      assert.equal(new Set(eventsOf(heard[0])).size, 20);
      for (const one of heard) assert.deepEqual(eventsOf(one), eventsOf(heard[0]));
    }),
  );

  it(
    "counts in the revision that Kubernetes reads for a prefix, at any node",
    threeShards(async ({ c0, c1, c2 }) => {
      await move(c0, ["x/", "c2"]);
      for (const site of [c0, c1]) {
        for (const value of [1, 2, 3]) await c2.put(`x/a=${value}`);
        const { header } = await site.range({ key: keyOf("x"), limit: 1n });
        assert.ok(header.revision >= (await c2.get("x/a")).modRevision);
      }
    }),
  );

  it(
    "stays compacted, and leaves out the versions that were",
    threeShards(async ({ c0, c1, c2 }) => {
      const first = (await c0.put("b=1")).header.revision;
      for (const record of ["b=2", "b1=1"]) await c0.put(record);
      await c0.delete("b1");
      const { revision } = (await c0.put("b2=1")).header;
      await c1.backend.propose({ compaction: { revision, physical: false } });
      await move(c0, ["b", "c2"]);
      await assert.rejects(c2.range({ key: keyOf("b"), revision: first }), /compacted/);
      assert.equal(c2.backend.machine.replicas.recentOf("/p/b", 9).length, 1);
      assert.deepEqual(await c0.records(), ["b=2", "b2=1"]);
    }),
  );

  it(
    "takes a long history and a long revision in several entries",
    threeShards(async ({ c0, c1, c2 }) => {
      const count = moveLimits.batchVersions + 76;
      for (let at = 0; at < count; at++) await c1.put(`b=${at}`);
      await fill(c1, { name: "bx", count });
      const sizes = [];
      intercept(c2, async ({ copy }) => {
        if (copy === undefined || sizes.push(copy.versions.length) > 1) return;
        await c1.deleteRange({ key: keyOf("bx"), rangeEnd: keyOf("by") });
      });
      await move(c0, ["b", "c2"]);
      assert.ok(Math.max(...sizes) <= moveLimits.batchVersions);
      assert.equal(
        sizes.reduce((sum, size) => sum + size),
        3 * count,
      );
      assert.deepEqual(await c0.records(), [`b=${count - 1}`]);
    }),
  );

  it(
    "becomes one entry of the map with its neighbours, and a prefix if it is one",
    threeShards(async ({ c0 }) => {
      for (const keys of ["x1-y1", "y1-z5"]) await move(c0, [keys, "c2"]);
      const { ranges } = shardsAt(c0).state.map;
      assert.deepEqual(ranges, [{ key: keyOf("x1"), end: keyOf("z5"), shard: "id-c2" }]);
      const { map } = await move(c0, ["", "c1"]);
      assert.deepEqual([map.assignments, map.ranges], [[{ prefix, shard: "id-c1" }], []]);
    }),
  );

  it(
    "is refused if it is empty, too long, replicated, or has keys of storage deals",
    threeShards(async ({ c0, c1 }) => {
      await assert.rejects(move(c0, ["b-a", "c1"]), /must end after/);
      await assert.rejects(move(c0, [`a-${"b".repeat(1024)}`, "c1"]), /at most 1024 bytes/);
      await assert.rejects(move(c0, ["a-", "c1"]), /storage deals, \/pyralog-storage\//);
      const both = { prefix, span: { key: prefix, end: emptyBytes } };
      await assert.rejects(administer(c0, { action: "move", shard: "c1", ...both }), /not both/);
      await c1.add({ prefix: keyOf("b/r/"), peers: ["c1", "c2"], mode: activeActive });
      await assert.rejects(move(c0, ["b", "c0"]), /\/p\/b\/r\/ is replicated/);
    }),
  );

  it(
    "that began before the shards were unified ends, and its keys move on with their floor",
    federated(
      async (federation) => {
        const { c0, c1, c2, until } = federation;
        const { revision } = (await c0.put("a=1")).header;
        for (const site of [c2, c1]) {
          await site.replicator.sharding.join("c0");
          await administer(c0, { action: "add", shard: site.name });
        }
        await moveAsBefore(federation, { prefix, shard: "c1" });
        const before = await c0.get("a");
        await assert.rejects(move(c0, ["", "c0"]), { code: "FEATURE_LEVEL_LOW", message: /c2/ });
        c2.upgrade();
        await until(() => shardsAt(c0).isUnified);
        await move(c0, ["", "c2"]);
        assert.deepEqual(await c0.get("a"), before);
        await assert.rejects(c2.range({ key: keyOf("a"), revision }), /compacted/);
      },
      { old: ["c2"] },
    ),
  );
});

describe("a move", () => {
  it(
    "reports its progress, is not cancelled for being slow, and pauses writes only briefly",
    threeShards(async (federation) => {
      const { c0, c1, c2, sleep } = federation;
      await fill(c1, { name: "b", count: 2500 });
      const seen = [];
      intercept(c2, async ({ copy }) => {
        if (copy === undefined || copy.from.isCatchingUp === true) return;
        await sleep(22_000);
        seen.push((await administer(c1, { action: "progress" })).progress);
      });
      await move(c0, ["b", "c2"]);
      assert.deepEqual(
        seen.map(({ copiedKeys, keys }) => `${copiedKeys}/${keys}`),
        ["0/0", "1024/2500", "2048/2500"],
      );
      let isOver = false;
      const back = move(c0, ["b", "c1"]).finally(() => (isOver = true));
      assert.ok((await longestPut(federation, { site: c0, isOver: () => isOver })) <= 200);
      await back;
    }),
  );

  it(
    "ends although writers are faster than the copy",
    threeShards(async ({ c0, c1, c2, sleep }) => {
      const value = "v".repeat(moveLimits.batchBytes / 4);
      intercept(c2, () => sleep(100));
      const moved = move(c0, ["b", "c2"]);
      let count = 0;
      while (shardsAt(c2).owns({ from: "/p/b", to: "/p/c" }) === false) {
        await c1.put(`b=${value}`);
        assert.ok(++count < 400);
        await sleep(20);
      }
      await moved;
      assert.equal((await c0.get("b")).version, BigInt(count));
    }),
  );

  it(
    "ends amid transactions that lock its keys, and loses none",
    threeShards(async ({ c0, c1, sites }) => {
      const run = { isOver: false };
      const counts = sites.map(async (site) => {
        let count = 0;
        const success = [put(`b${site.name}=1`), put(`d${site.name}=1`), put(`a${site.name}=1`)];
        for (; !run.isOver; count++) await site.txn({ success });
        return BigInt(count);
      });
      for (const shard of ["c2", "c0", "c1"]) await move(c0, ["b", shard]);
      run.isOver = true;
      for (const [at, count] of (await Promise.all(counts)).entries()) {
        const [moved, other] = [await c1.get(`bc${at}`), await c1.get(`dc${at}`)];
        assert.deepEqual([moved.version, moved.modRevision], [count, other.modRevision]);
      }
    }),
  );

  it(
    "goes on if the target revokes a lease whose id a copied version once had",
    threeShards(async ({ c0, c1 }) => {
      const [leaseGrant, leaseRevoke] = [{ id: 7n, ttl: 600n }, { id: 7n }];
      await c0.replicator.propose({ leaseGrant });
      for (let at = 1; at < moveLimits.batchVersions; at++) await c1.put("b=1");
      await c1.txn({ success: [put("b=2", { lease: 7n })] });
      await c1.put("b=3");
      for (const request of [{ leaseRevoke }, { leaseGrant }]) await c0.replicator.propose(request);
      intercept(c0, async ({ copy }) => {
        if (copy?.from.key.length > 0) await c0.backend.propose({ leaseRevoke });
      });
      await move(c0, ["b", "c0"]);
      assert.equal(c0.backend.machine.leases.get(7n), undefined);
      assert.deepEqual(await c0.records(), ["b=3"]);
    }),
  );

  it(
    "hands over while the root is down",
    threeShards(async ({ c0, c1, c2, isolate, until, network }) => {
      await c1.put("b=1");
      intercept(c1, ({ release }) => release === true && isolate(c0));
      const moved = move(c0, ["b", "c2"]);
      await until(() => movesAt(c2).transfer?.isServed);
      await c1.put("b=2");
      network.heal();
      await moved;
      assert.equal((await c0.get("b")).version, 2n);
    }),
  );

  it(
    "is cancelled before it fills the target's quota, which gets its space back",
    threeShards(async ({ c0, c1, c2, until }) => {
      await fill(c1, { name: "b", count: 2500 });
      const status = c2.backend.status.bind(c2.backend);
      c2.backend.status = () => ({ ...status(), quotaBytes: 80_000n });
      const refusal = { code: "SHARD_MOVE_FAILED", message: /c2 has no room .*quota_bytes/ };
      await assert.rejects(move(c0, ["b", "c2"]), refusal);
      await until(() => c2.backend.machine.sizeInUseBytes === 0);
      assert.equal((await c0.range({ ...whole, countOnly: true })).count, 2500n);
    }),
  );

  it(
    "gives a released range back if the target fails at the last batch",
    threeShards(async ({ c0, c1, c2 }) => {
      await c1.put("b=1");
      const alarm = { action: etcd.alarmAction.activate, memberId: 1n, alarm: alarmType.noSpace };
      intercept(c1, ({ release }) => release === true && c2.backend.propose({ alarm }));
      await assert.rejects(move(c0, ["b", "c2"]), /no room/);
      await c0.put("b=2");
      assert.equal((await c2.get("b")).version, 2n);
    }),
  );

  it(
    "is cancelled by an operator",
    threeShards(async ({ c0, c1, c2, sleep, until }) => {
      await assert.rejects(administer(c1, { action: "cancel" }), /no move is running/);
      await c1.put("b=1");
      intercept(c2, () => sleep(1000));
      const failed = assert.rejects(move(c0, ["b", "c2"]), /an operator ran shard cancel/);
      await until(() => movesAt(c2).transfer !== undefined);
      assert.equal((await administer(c1, { action: "cancel" })).map.move, undefined);
      await failed;
      assert.deepEqual(await c2.records(), ["b=1"]);
    }),
  );

  it(
    "is cancelled after a minute without its target",
    threeShards(async ({ c0, c1, c2, isolate }) => {
      await fill(c1, { name: "b", count: 1100 });
      intercept(c2, () => isolate(c2));
      await assert.rejects(move(c0, ["b", "c2"]), /c2 does not answer/);
      await c0.put("b=2");
    }),
  );

  it(
    "is cancelled if its source is restored, which accepts no write until that is settled",
    threeShards(async ({ c0, c1, c2, sleep }) => {
      await c1.put("b=1");
      const written = [];
      intercept(c2, async ({ copy }) => {
        if (copy === undefined || written.length > 0) return;
        c1.backend.machine.load([replicasRestoredNote.key, replicasRestoredNote.value]);
        c1.backend.machine.replicas.loaded();
        await c1.backend.propose({ id: 1n });
        assert.equal(shardsAt(c1).owns({ from: "/p/b", to: "/p/c" }), false);
        written.push(c1.put("b=2"));
        await sleep(1);
      });
      await assert.rejects(move(c0, ["b", "c2"]), /c1 was restored during the move/);
      await Promise.all(written);
      await move(c0, ["b", "c2"]);
      assert.deepEqual(await c0.records(), ["b=2"]);
    }),
  );
});

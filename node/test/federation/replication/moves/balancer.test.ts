import assert from "node:assert/strict";
import { etcd } from "@pyralog/chain/codec";
import { assignedRanges, describeRange, isPrefixRange, rangeFromSpan } from "#cluster/replicas";
import { activeActive, federated, keyOf, puts } from "../a-federation.ts";
import { administer, threeShards } from "../commit/three-shards.ts";

const mapAt = (site) => site.replicator.sharding.described.map;
const value = "v".repeat(4000);

async function fill(site, directories) {
  for (const directory of directories) {
    const records = Array.from({ length: 100 }, (_, at) => `${directory}${at + 100}=${value}`);
    await site.txn({ success: puts(...records) });
  }
}

async function add(root, site) {
  await site.replicator.sharding.join(root.name);
  await administer(root, { action: "add", shard: site.name });
}

async function keysAt(root) {
  const { loads } = await administer(root, { action: "list" });
  return loads.map(({ prefixes }) => prefixes.reduce((sum, { keys }) => sum + keys, 0));
}

async function countAt({ replicator }) {
  const { prefixes } = etcd.shardLoadWire.decode(await replicator.sharding.serve("id-c0", {}));
  return prefixes.reduce((sum, { keys }) => sum + keys, 0);
}

describe("the balancer", () => {
  it(
    "splits a directory over shards as they are added, and then moves nothing",
    federated(async ({ c0, c1, c2, sleep }) => {
      await fill(c0, ["a", "b", "c"]);
      await assert.rejects(administer(c0, { action: "balance", auto: "on" }), /add a shard/);
      await add(c0, c1);
      await sleep(30_000);
      assert.deepEqual(await keysAt(c0), [300, 0]);
      await administer(c1, { action: "balance", auto: "on" });
      await sleep(30_000);
      for (const keys of await keysAt(c0)) assert.ok(Math.abs(keys - 150) <= 20, String(keys));
      await add(c0, c2);
      await sleep(60_000);
      for (const keys of await keysAt(c0)) assert.ok(Math.abs(keys - 100) <= 20, String(keys));
      const { version } = mapAt(c0);
      await sleep(130_000);
      assert.equal(mapAt(c0).version, version);
      assert.equal((await c2.records()).length, 300);
    }),
  );

  it(
    "spreads steady writes, ignores a burst, and stops when switched off",
    federated(async ({ c0, c1, sleep, world }) => {
      const write = async (durationMs) => {
        for (let [at, endMs] = [0, world.nowMs + durationMs]; world.nowMs < endMs; at++) {
          await Promise.all([c0.put(`k${at % 10}=1`), sleep(25)]);
        }
      };
      await add(c0, c1);
      await administer(c0, { action: "balance", auto: "on" });
      await write(2_000);
      await administer(c0, { action: "balance", auto: "off" });
      await write(12_000);
      assert.deepEqual(await keysAt(c0), [10, 0]);
      await administer(c0, { action: "balance", auto: "on" });
      await write(20_000);
      assert.deepEqual(await keysAt(c0), [5, 5]);
      await assert.rejects(administer(c0, { action: "balance", auto: "1" }), /on or off/);
    }),
  );

  it(
    "proposes whole directories where they fit, and changes nothing by itself",
    federated(async ({ c0, c1, c2 }) => {
      await fill(c0, ["/a/", "/b/", "/c/"]);
      for (const site of [c1, c2]) await add(c0, site);
      const { plan, map } = await administer(c1, { action: "balance" });
      const moved = plan.map(({ span, to }) => `${describeRange(rangeFromSpan(span))} ${to}`);
      assert.deepEqual(moved, ["/a/ id-c1", "/b/ id-c2"]);
      assert.deepEqual(map.assignments, []);
    }),
  );

  it(
    "proposes only prefixes, unless it may split",
    federated(async ({ c0, c1 }) => {
      await fill(c0, ["/a/", "/b/", "/c/", "/d/"]);
      await add(c0, c1);
      const planned = async (splits) => {
        const { plan } = await administer(c0, { action: "balance", splits });
        return plan.map(({ span }) => isPrefixRange(rangeFromSpan(span)));
      };
      assert.deepEqual([await planned(false), await planned(true)], [[true, true], [false]]);
    }),
  );

  it(
    "can move each of two adjacent prefixes",
    federated(async ({ c0, c1 }) => {
      await add(c0, c1);
      for (const name of ["b", "c"]) {
        await administer(c0, { action: "move", shard: "c1", prefix: keyOf(name) });
      }
      await fill(c1, ["/p/b", "/p/c"]);
      const { plan } = await administer(c0, { action: "balance" });
      assert.match(
        plan.map(({ span }) => describeRange(rangeFromSpan(span))).join(),
        /^\/p\/[bc]$/,
      );
    }),
  );
});

describe("the list of shards", () => {
  it(
    "leaves out the copies that a move makes or has yet to delete",
    federated(async ({ c0, c1 }) => {
      await add(c0, c1);
      await fill(c0, ["/a/", "/b/"]);
      const [counts, moved] = [new Set(), { from: "/a/", to: "/a0" }];
      for (const { backend } of [c0, c1]) {
        const propose = backend.propose.bind(backend);
        backend.propose = async (request) => {
          const answer = await propose(request);
          if (request.shardEntry?.topic !== "moves") return answer;
          const shown = await Promise.all([c0, c1].map(countAt));
          const owned = [c0, c1].map((site) =>
            site.replicator.sharding.links.shards.owns(moved) ? 100 : 0,
          );
          counts.add(`${shown[0] - owned[0]} ${shown[1] - owned[1]}`);
          return answer;
        };
      }
      await administer(c0, { action: "move", shard: "c1", prefix: keyOf("/a/") });
      assert.deepEqual([...counts], ["100 0"]);
      assert.deepEqual(await keysAt(c0), [100, 100]);
    }),
  );
});

describe("a drained shard", () => {
  const drain = { action: "remove", shard: "c1", drains: true };

  it(
    "gives its keys to the others, and leaves the map",
    threeShards(async ({ c0, c2 }) => {
      await fill(c0, ["b", "f"]);
      await administer(c0, { action: "balance", auto: "on" });
      assert.ok((await administer(c2, { ...drain, isDryRun: true })).plan.length >= 2);
      const { map } = await administer(c2, drain);
      assert.deepEqual([map.shards.length, map.draining], [2, []]);
      assert.ok(assignedRanges(map).every(({ shard }) => shard !== "id-c1"));
      assert.equal((await c0.records()).length, 200);
    }),
  );

  it(
    "must answer, replicate nothing, and not be the root",
    threeShards(async ({ c0, c1, isolate }) => {
      await assert.rejects(administer(c0, { ...drain, shard: "root" }), /is the root/);
      await assert.rejects(administer(c0, { ...drain, isForced: true }), /cannot be drained/);
      await c1.add({ prefix: keyOf("b/r/"), peers: ["c1", "c2"], mode: activeActive });
      await assert.rejects(administer(c0, drain), /c1 replicates \/p\/b\/r\//);
      isolate(c1);
      await assert.rejects(administer(c0, drain), { code: "REPLICA_UNREACHABLE", message: /c1/ });
      assert.deepEqual(mapAt(c0).draining, []);
    }),
  );
});

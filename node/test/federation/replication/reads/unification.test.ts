import assert from "node:assert/strict";
import { etcd } from "@pyralog/chain/codec";
import { shardCommandWire } from "#cluster/replicas";
import { openSnapshot } from "../../../../src/api/etcd/sql/open-snapshot.ts";
import { eventsOf, federated, keyOf, recordOf } from "../a-federation.ts";
import { administer, get, keysOf, put } from "../commit/three-shards.ts";

const shardsOf = ({ replicator }) => replicator.sharding.links.shards;

/** c1 has /p/b, and both shards are at feature level 1, with revisions 2 to 4 of their own. */
function olderShards(test) {
  const old = ["c0", "c1", "c2"];
  return federated(
    async (federation) => {
      const { c0, c1, until } = federation;
      await c1.replicator.sharding.join("c0");
      const { self, map: added } = await administer(c0, { action: "add", shard: "c1" });
      const assignments = [{ prefix: keyOf("b"), shard: "id-c1" }];
      const map = { ...added, assignments, version: added.version + 10 };
      await c0.command({ shard: { ...shardCommandWire.empty(), self, map, isCopy: true } });
      await until(() => shardsOf(c1).state.map.assignments.length > 0);
      for (const value of [2, 3, 4]) for (const name of "ab") await c0.put(`${name}=${value}`);
      const upgraded = async () => {
        for (const site of [c0, c1]) site.upgrade();
        await until(() => [c0, c1].every((site) => shardsOf(site).isUnified === true));
      };
      await test(Object.assign(federation, { upgraded }));
    },
    { old },
  );
}

describe("shards of the first feature level", () => {
  it(
    "stay separate until the last is upgraded, and their watches go on",
    olderShards(async ({ c0, c1, sleep, upgraded }) => {
      const watches = [c0.watch(keysOf("b")), c1.watch(keysOf("b"))];
      c0.upgrade();
      await sleep(5000);
      await assert.rejects(c0.records(), { code: "SHARDS_SPANNED", message: /upgrade all/ });
      assert.equal((await c0.put("b=5")).header.revision, 5n);
      await upgraded();
      const { header } = await c0.put("b=6");
      assert.deepEqual(await c1.records(), ["a=4", "b=6"]);
      await sleep(100);
      for (const heard of watches)
        assert.deepEqual(eventsOf(heard), ["b=5@5", `b=6@${header.revision}`]);
    }),
  );

  it(
    "keep their own revisions readable one by one, and not together",
    olderShards(async ({ c0, c1, sleep, upgraded }) => {
      await upgraded();
      const past = async (keys) =>
        (await c0.range({ ...keysOf(keys), revision: 3n })).kvs.map(recordOf);
      assert.deepEqual([await past("a"), await past("b")], [["a=3"], ["b=3"]]);
      await assert.rejects(past("a-z"), { code: "REVISION_COMPACTED" });
      const [one, both] = [keysOf("b"), {}].map((keys) => c0.watch({ ...keys, startRevision: 4n }));
      await sleep(200);
      assert.deepEqual([eventsOf(one), both.at(-1).compactRevision], [["b=4@4"], 5n]);

      const revisions = [
        { shard: "root", revision: 4n },
        { shard: "c1", revision: 2n },
      ];
      const query = { prefixes: [keyOf("")], revisions, caller: { header: () => undefined } };
      const pages = await Array.fromAsync((await openSnapshot(c1.handler, query)).pages(0));
      const kvs = pages.flatMap((page) => etcd.rangeResponseWire.decode(page).kvs);
      assert.deepEqual(kvs.map(recordOf), ["a=4", "b=2"]);

      await c0.replicator.propose({ compaction: { revision: 4n, physical: false } });
      await sleep(5000);
      assert.deepEqual(await past("b"), ["b=3"]);
    }),
  );

  it(
    "do not mix their own revisions once their keys are on one shard",
    olderShards(async ({ c0, c1, c2, sleep, upgraded }) => {
      await upgraded();
      c2.upgrade();
      await c2.replicator.sharding.join("c0");
      await administer(c0, { action: "add", shard: "c2" });
      const { header } = await c0.put("a=5");
      for (const [name, shard] of [
        ["b", "c0"],
        ["", "c2"],
      ]) {
        await administer(c0, { action: "move", shard, prefix: keyOf(name) });
        for (const site of [c0, c1, c2]) {
          const past = async (keys, revision = 3n) =>
            (await site.range({ ...keysOf(keys), revision })).kvs.map(recordOf);
          assert.deepEqual([await past("a-b"), await past("b-c")], [["a=3"], ["b=3"]]);
          await assert.rejects(past("a-z"), { code: "REVISION_COMPACTED" });
          const success = [put("a1=1"), get("a-z", { revision: 3n })];
          await assert.rejects(site.txn({ success }), { code: "REVISION_COMPACTED" });
          assert.deepEqual(await past("a-z", header.revision), ["a=5", "b=4"]);
          const heard = site.watch({ startRevision: 4n });
          await sleep(200);
          assert.deepEqual([eventsOf(heard), heard.at(-1).compactRevision], [[], 5n]);
        }
      }
    }),
  );

  it(
    "cannot join unified ones",
    olderShards(async ({ c0, c2, upgraded }) => {
      await upgraded();
      await c2.replicator.sharding.join("c0");
      const added = administer(c0, { action: "add", shard: "c2" });
      await assert.rejects(added, { code: "FEATURE_LEVEL_LOW", message: /members of c2/ });
    }),
  );
});

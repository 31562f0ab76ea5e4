import assert from "node:assert/strict";
import { keyOf } from "../a-federation.ts";
import { restore } from "../commit/chained.ts";
import { administer, get, keysOf, put, threeShards } from "../commit/three-shards.ts";

const compacted = { code: "REVISION_COMPACTED" };

describe("the revisions that a restore of one shard has dropped", () => {
  it(
    "stay compacted for its keys wherever they move, and only for those",
    threeShards(async ({ c0, c1, c2, sites, until }) => {
      await c2.put("d=1");
      const { revision: kept } = (await c1.put("b=1")).header;
      restore(c1, Number(kept));
      await c1.put("b=2");
      const revision = kept + 512n;
      for (const shard of ["c2", "c0", "c2"]) {
        await administer(c0, { action: "move", shard, prefix: keyOf("b") });
        for (const site of sites) {
          await assert.rejects(site.range({ ...keysOf("b"), revision }), compacted);
          await assert.rejects(site.range({ ...keysOf("a-e"), revision }), compacted);
          for (const other of ["a=1", "b=3", "f=1"]) {
            const success = [get("b", { revision }), put(other)];
            await assert.rejects(site.txn({ success }), compacted);
          }
          const heard = site.watch({ ...keysOf("b"), startRevision: revision });
          await until(() => heard.length > 1);
          assert.ok(heard[1].compactRevision > revision);
          assert.equal((await site.range({ ...keysOf("b"), revision: kept })).count, 1n);
          assert.equal((await site.range({ ...keysOf("d"), revision })).count, 1n);
        }
      }
      assert.equal(c2.backend.machine.replicas.routes.shards.state.gaps.length, 1);
    }),
  );
});

import assert from "node:assert/strict";
import { describe, it } from "mocha";
import { administer, threeShards } from "../federation/replication/commit/three-shards.ts";
import { aTable, queriesAt } from "./a-database.ts";
import { decoded } from "./child/a-session.ts";

describe("SQL over shards", () => {
  it(
    "narrows and uses indexes on each of them, also after keys have moved away and back",
    threeShards(async ({ c0, c1, sites }) => {
      const run = queriesAt(c1.handler);
      const rowsOf = async (query) => decoded(await run(query)).rows.map((row) => row.join("|"));
      const move = (shard) =>
        administer(c0, { action: "move", shard, prefix: Buffer.from("/p/b") });
      for (const key of ["a1", "b1", "b2", "c1", "d1", "d2", "f1"]) {
        await c0.put(`${key}={"n":${key[1]}}`);
      }
      const after = aTable("p", { columns: "n integer", indexes: ["n"] });
      for (const { backend } of sites) {
        await backend.propose({ tables: { change: { after } } });
        const batch = backend.machine.tables.indexes.nextBatch();
        if (batch !== undefined) await backend.propose({ tables: { batch } });
      }
      const check = async (lookup) => {
        assert.deepEqual(await rowsOf("select key from p where n = 2"), ["/p/b2", "/p/d2"]);
        assert.deepEqual(await rowsOf("explain select 1 from p where n > 1.5"), [
          "p|index on n|2|n",
        ]);
        const page = "select key from p where key > '/p/b1' order by key limit 3";
        assert.deepEqual(await rowsOf(page), ["/p/b2", "/p/c1", "/p/d1"]);
        assert.match(String(await rowsOf(`explain ${page}`)), /limit 3\|3\|$/);
        assert.deepEqual(await rowsOf("select n from records('/p/') where key = '/p/d2'"), [
          lookup,
        ]);
      };
      await check("2");
      await c0.put('a2={"n":0.5}');
      await check("2.0");
      await move("c2");
      await c0.put('b0={"n":0.25}');
      await move("c1");
      await check("2.00");
    }),
  );
});

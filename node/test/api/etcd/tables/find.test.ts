import assert from "node:assert/strict";
import { mock } from "node:test";
import { describe, it } from "mocha";
import { etcd } from "@pyralog/chain/codec";
import { tableLimits } from "#cluster/columns";
import { findRecords } from "../../../../src/api/etcd/tables/find.ts";
import { aDatabase, aTable } from "../../../sql/a-database.ts";

const caller = { header: () => undefined, signal: new AbortController().signal };
const record = JSON.stringify({ n: 1, filler: "x".repeat(tableLimits.batchBytesMax) });

/** A search whose client has taken one of three records, and then paused for that long. */
async function paused({ indexes, pauseMs }) {
  const { backend, handler, define, write, propose } = await aDatabase();
  const table = aTable("t", { columns: "n integer", indexes });
  await define(table);
  for (const key of "abc") await write(`/t/${key}`, record);
  const conditions = [{ column: "n", operator: "=", value: "1" }];
  const request = { ...etcd.findRequestWire.empty(), conditions };
  const pages = findRecords(handler, { table, request, caller });
  const timers = mock.method(globalThis, "setTimeout");
  await pages.next().finally(() => timers.mock.restore());
  for (const call of timers.mock.calls) if (call.arguments[1] <= pauseMs) call.arguments[0]();
  const { machine } = backend;
  for (const key of "ccc") await write(`/t/${key}`, "{}");
  await propose({ compaction: { revision: BigInt(machine.revision), physical: false } });
  machine.clean(100);
  return { isClean: machine.isClean, rest: Array.fromAsync(pages) };
}

for (const indexes of [[], ["n"]]) {
  describe(`a slow search ${indexes.length === 0 ? "by a scan" : "by an index"}`, () => {
    it("keeps its records through a compaction", async () => {
      const { isClean, rest } = await paused({ indexes, pauseMs: 0 });
      assert.deepEqual([isClean, (await rest).flatMap(({ kvs }) => kvs).length], [false, 2]);
    });

    it("gives way to a compaction after a while, and says so", async () => {
      const { isClean, rest } = await paused({ indexes, pauseMs: tableLimits.findRetainsMsMax });
      await assert.rejects(rest, { code: "REVISION_COMPACTED" });
      assert.ok(isClean);
    });
  });
}

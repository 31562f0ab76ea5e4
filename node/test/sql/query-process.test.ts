import assert from "node:assert/strict";
import { describe, it } from "mocha";
import { QueryProcess } from "../../src/sql/query-process.ts";

describe("a query's process", () => {
  it("SQL_FAILED: says how it ended, and what to do", async () => {
    process.execArgv.push("--no-such-flag");
    const dying = new QueryProcess({ timeoutMs: 50_000, memoryBytesMax: 2 ** 30 });
    process.execArgv.pop();
    const failure = { reason: "SQL_FAILED", message: /\(exit code 9\).*try again/ };
    await assert.rejects(dying.during(Promise.withResolvers().promise), failure);
  });
});

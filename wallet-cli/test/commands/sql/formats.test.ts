import assert from "node:assert/strict";
import { parse } from "csv-parse/sync";
import { describe, it } from "mocha";
import { csvFromResult, tableFromResult } from "../../../src/commands/sql/formats.ts";

const result = {
  columns: ["=name", "total"],
  types: ["VARCHAR", "DECIMAL(38,2)"],
  rows: [
    ["=1+1", "-9007199254740993.10"],
    ["007", null],
    ['a,"b"\n\u001B', "0.30"],
  ],
};

describe("a query's output", () => {
  it("keeps text as text in CSV, and every digit of a number", () => {
    assert.deepEqual(parse(csvFromResult(result)), [
      ["'=name", "total"],
      ["'=1+1", "-9007199254740993.10"],
      ["'007", ""],
      ['a,"b"\n\u001B', "0.30"],
    ]);
  });

  it("has one line for each row in a table, with numbers on the right", () => {
    assert.deepEqual(tableFromResult(result).split("\n"), [
      "=name                   total",
      "=1+1     -9007199254740993.10",
      "007                      NULL",
      'a,"b" ?                  0.30',
    ]);
  });
});

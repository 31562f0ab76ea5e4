import assert from "node:assert/strict";
import { describe, it } from "mocha";
import { withShortNames } from "../../../../src/api/postgres/protocol/column-names.ts";

const namesOf = (names, query = "select * from records('/')") =>
  withShortNames(
    names.map((name) => ({ name })),
    query,
  ).map(({ name }) => name);

describe("the columns of a result", () => {
  it("are named as in PostgreSQL", () => {
    const names = namesOf(["sum(n)", "(n + 1)", "n"], "select sum(n), n + 1, n");
    assert.deepEqual(names, ["sum", "?column?", "n"]);
  });

  it("have names of 63 bytes at most, whatever a record's fields are called", () => {
    const names = namesOf(["é".repeat(40), `(${" ".repeat(2 ** 20)}`]);
    assert.deepEqual(names, ["é".repeat(31), `(${" ".repeat(62)}`]);
  });

  it("are 1,664 at most", () => {
    const many = Array.from({ length: 1665 }, () => "n");
    assert.equal(namesOf(many.slice(1)).length, 1664);
    assert.throws(() => namesOf(many), { sqlState: "54000" });
  });
});

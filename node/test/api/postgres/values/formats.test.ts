/** The judge compares these forms with a real PostgreSQL's. */
import assert from "node:assert/strict";
import fc from "fast-check";
import { describe, it } from "mocha";
import { parameterFrom, rowsFrom } from "#api/postgres";
import { int32, int64 } from "../../../../src/api/postgres/fields.ts";

function sent(type, value) {
  const rows = rowsFrom({ columns: [{ name: "a", type }], rows: [JSON.stringify([value])] });
  const [[text], [binary]] = [rows.at(0, []), rows.at(0, [true])];
  return { oid: rows.columns[0].oid, text: String(text), binary };
}

const received = (oid, value) =>
  parameterFrom(Buffer.from(value), { oid, isBinary: typeof value !== "string" }).text;

describe("PostgreSQL's values", () => {
  const instants = fc.date({
    min: new Date("0001-01-01"),
    max: new Date("9999-12-31"),
    noInvalidDate: true,
  });
  const decimals = fc.stringMatching(/^(?:0|-?[1-9]\d{0,19})(?:\.\d{1,18})?$/);
  const intervals = fc.record({
    months: fc.integer(),
    days: fc.integer(),
    micros: fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n }).map(String),
  });

  it("count the days of the Gregorian calendar", () => {
    fc.assert(
      fc.property(instants, (instant) => {
        const day = instant.toISOString().slice(0, 10);
        const days = int32(Math.floor((instant - Date.UTC(2000, 0)) / 86_400_000));
        assert.deepEqual(sent("DATE", day).binary, days);
        assert.equal(received(1082, days), day);
      }),
    );
  });

  for (const [type, values] of Object.entries({
    "DECIMAL(38,18)": decimals,
    DOUBLE: fc.double().map((number) => (Object.is(number, -0) ? "-0" : String(number))),
    FLOAT: fc.float().map(String),
    INTERVAL: intervals,
    BLOB: fc.stringMatching(/^(?:[a-z]|\\x[\dA-F]{2})*$/),
    "VARCHAR[]": fc.array(fc.option(fc.stringMatching(/^(?:[a{},"\\ \né]|NULL)*$/))),
    "DECIMAL(38,18)[]": fc.array(fc.option(decimals)),
  })) {
    it(`give the same ${type} parameter from text and from binary`, () => {
      fc.assert(
        fc.property(values, (value) => {
          const { oid, text, binary } = sent(type, value);
          assert.equal(received(oid, binary), received(oid, text));
          if (type.endsWith("[]")) assert.equal(received(oid, text), JSON.stringify(value));
        }),
      );
    });
  }

  for (const [type, value, oid, text] of [
    ["HUGEINT", "170141183460469231731687303715884105727", 1700],
    ["UINTEGER", 4_294_967_295, 20, "4294967295"],
    ["TIMESTAMP_NS", "2030-01-01 00:00:00.123456789", 1114, "2030-01-01 00:00:00.123456"],
    ["STRUCT(a INTEGER[])", { a: [1] }, 114, '{"a":[1]}'],
    ["INTEGER[][]", [[1], []], 114, "[[1],[]]"],
    ["INTEGER[2]", [1, null], 1007, "{1,NULL}"],
    ["ENUM('a')", "a", 25],
  ] as const) {
    it(`stand in for ${type}`, () => {
      assert.deepEqual([sent(type, value).oid, sent(type, value).text], [oid, text ?? value]);
    });
  }

  for (const [what, convert, sqlState] of [
    ["text with a NUL", () => sent("VARCHAR", "a\0b"), "22021"],
    ["a date before PostgreSQL's first", () => sent("DATE", "5000-01-01 (BC)"), "22008"],
    ["a time after midnight", () => received(1083, int64(86_400_000_001n)), "22008"],
    ["an integer of the wrong size", () => received(23, int64(1n)), "22P03"],
    ["a numeric of 100,000 digits", () => received(1700, [0, 0, 0x70, 0, 0, 0, 0, 0]), "22003"],
    ["an unknown binary type", () => received(600, [0]), "0A000"],
    ["an array of two dimensions", () => received(1007, "{{1}}"), "0A000"],
    ["an unclosed array", () => received(1007, "{1,"), "22P02"],
    ["a long array", () => received(1007, `{${"1,".repeat(10_000)}1}`), "54000"],
    ["bytea in the escape format", () => received(17, String.raw`\001`), "22P02"],
  ] as const) {
    it(`refuse ${what}`, () => assert.throws(convert, { sqlState }));
  }
});

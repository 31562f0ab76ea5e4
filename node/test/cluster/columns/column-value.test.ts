import assert from "node:assert/strict";
import { mock } from "node:test";
import fc from "fast-check";
import { describe, it } from "mocha";
import { parseColumnType, RecordFields, sortKeyFromLiteral, valueFromJson } from "#cluster/columns";
import { spanOf } from "#cluster/mvcc";

function converted(type, json) {
  const result = valueFromJson(parseColumnType(type), json);
  return result.kind === "ok" ? result.value : `! ${result.error}`;
}

const order = (one, other) => Number(one > other) - Number(one < other);
const zoned = (ms, hours) =>
  new Date(ms + hours * 3_600_000).toISOString().replace("Z", `+0${hours}:00`);
const keyOf = (type, text) => sortKeyFromLiteral(parseColumnType(type), text).value;

describe("a column's type", () => {
  it("has one spelling, whatever the alias", () => {
    const aliases = ["INT", "Double  Precision", "numeric( 18, 2 )", "decimal(5)", "jsonb"];
    assert.deepEqual(
      aliases.map((alias) => parseColumnType(alias).name),
      ["integer", "double", "decimal(18,2)", "decimal(5,0)", "json"],
    );
  });

  it("is unknown if it would need a guess", () => {
    for (const type of ["", "numeric", "decimal(39,0)", "decimal(2,3)", "varchar(9)", "int[]"]) {
      assert.equal(parseColumnType(type), undefined, type);
    }
  });
});

describe("a field", () => {
  it("becomes the canonical text of its column's type", () => {
    for (const [type, json, value] of [
      ["text", String.raw`"a\"\u00e9"`, 'a"é'],
      ["text", "null", null],
      ["json", undefined, null],
      ["json", '{"a": 1}', '{"a": 1}'],
      ["boolean", "false", "false"],
      ["integer", "-2147483648", "-2147483648"],
      ["integer", "1.20e1", "12"],
      ["integer", "-0", "0"],
      ["bigint", '"9223372036854775807"', "9223372036854775807"],
      ["decimal(4,2)", "-0.050", "-0.05"],
      ["decimal(4,2)", "99", "99.00"],
      ["decimal(2,2)", "0", "0.00"],
      ["double", "1E21", "1e+21"],
      ["double", "-Infinity", "-Infinity"],
      ["date", '"2024-02-29"', "2024-02-29"],
      ["timestamp", '"2024-01-31"', "2024-01-31 00:00:00"],
      ["timestamp", '"2024-01-31T09:10:20.250+02:00"', "2024-01-31 09:10:20.25"],
      ["timestamp", '"2023-12-31T23:59:59.9999999Z"', "2024-01-01 00:00:00"],
      ["timestamptz", '"2024-03-01 00:30+0100"', "2024-02-29 23:30:00+00"],
      ["uuid", '"A0EEBC99-9C0B-4EF8-BB6D-6BB9BD380A11"', "a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11"],
    ]) {
      assert.equal(converted(type, json), value, `${type} ${json}`);
    }
  });

  it("does not fit if the type would change it", () => {
    for (const [type, json, reason] of [
      ["text", "1", "a string"],
      ["text", String.raw`"\u0000"`, "NUL"],
      ["text", String.raw`"\ud800"`, "surrogate"],
      ["boolean", '"true"', "true or false"],
      ["integer", "2147483648", "32 bits"],
      ["integer", "1.5", "an integer"],
      ["integer", '""', "an integer"],
      ["bigint", "1e9999", "64 bits"],
      ["decimal(4,2)", "1.005", "2 decimal places"],
      ["decimal(4,2)", "100", "2 digits"],
      ["decimal(4,2)", "NaN", "a number"],
      ["double", "1e999", "range"],
      ["double", "[1]", "a number"],
      ["date", '"2023-02-29"', "a date"],
      ["timestamp", '"2024-01-31T24:00"', "a time"],
      ["timestamptz", '"0001-01-01T00:00+01"', "a time"],
      ["uuid", '"a0eebc99"', "a UUID"],
    ]) {
      assert.match(converted(type, json), new RegExp(`^! must .*${reason}`), `${type} ${json}`);
    }
  });

  it("is found by its exact name, however that is escaped, and the last one counts", () => {
    const fields = new RecordFields();
    const read = (bytes) => fields.read(spanOf(Buffer.from(bytes)));
    assert.ok(read(`\uFEFF${String.raw`{"a":1,"\u0061":2,"é":[3],"ab":{"c":4}}`}\r\n`));
    const names = ["a", "é", "A", "c", ""];
    assert.deepEqual(
      names.map((name) => fields.get(name)),
      ["2", "[3]", undefined, undefined, undefined],
    );
    for (const value of ["", "[]", '{"a":1', Buffer.from('{"a":"\xFF"}', "latin1")]) {
      assert.ok(!read(value));
      assert.equal(fields.get("a"), undefined);
    }
  });
});

describe("a record of many fields", () => {
  it("has each name decoded a few times, however many columns ask", () => {
    const names = Array.from({ length: 1000 }, (_, at) => `é${at}`);
    const fields = new RecordFields();
    const text = `{${names.map((name, at) => `"${name}":${at}`).join()},"\\u00e90":-1}`;
    assert.ok(fields.read(spanOf(Buffer.from(text))));
    const parse = mock.method(JSON, "parse");
    const found = [...names.toReversed(), "other"].map((name) => fields.get(name));
    const decoded = parse.mock.callCount();
    parse.mock.restore();
    assert.deepEqual(found.slice(-4), ["2", "1", "-1", undefined]);
    assert.ok(decoded < 3 * names.length);
    fields.read(spanOf(Buffer.from('{"other":1}')));
    assert.deepEqual([fields.get("other"), fields.get("é1")], ["1", undefined]);
  });
});

describe("sort keys", () => {
  it("compare as numbers do", () => {
    const cents = fc.bigInt({ min: -(10n ** 30n), max: 10n ** 30n });
    const small = fc.integer({ min: -1300, max: 1300 }).map(BigInt);
    const amount = fc.oneof(cents, small);
    fc.assert(
      fc.property(fc.tuple(amount, amount), ([one, other]) => {
        const keys = [one, other].map((value) => keyOf("decimal(38,2)", `${value}e-2`));
        assert.equal(order(...keys), order(one, other));
      }),
    );
    const double = fc.double({ noNaN: true });
    fc.assert(
      fc.property(fc.tuple(double, double), ([one, other]) => {
        const keys = [one, other].map((value) => keyOf("double", String(value)));
        assert.equal(order(...keys), order(one, other));
        assert.ok(keys[0] < keyOf("double", "NaN"));
      }),
    );
  });

  it("compare as instants do, in any zone", () => {
    const instant = fc.integer({ min: -3e13, max: 2e14 });
    fc.assert(
      fc.property(fc.tuple(instant, fc.integer({ min: -1500, max: 1500 }), fc.nat(9)), (drawn) => {
        const [ms, later, hours] = drawn;
        const keys = [zoned(ms, hours), zoned(ms + later, 0)].map((one) =>
          keyOf("timestamptz", one),
        );
        assert.equal(order(...keys), order(0, later));
      }),
    );
  });
});

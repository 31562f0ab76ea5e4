import assert from "node:assert/strict";
import { DuckDBTimestampTZValue } from "@duckdb/node-api";
import { describe, it } from "mocha";
import { answer } from "./a-session.ts";

describe("a query's DuckDB", () => {
  it("gives fields as exact columns, and NULL for values that are not JSON objects", async () => {
    const first = '{"n":9007199254740993,"d":0.10,"key":"k","N":true,"it\'s \\"a\\"":{"x":1}}';
    const values = [first, "text", "", "[1]", Uint8Array.of(0xff, 0x5c, 0x41)];
    const { columns, rows } = await answer("from records('')", values);
    const own = ["key", "value", "create_revision", "mod_revision"];
    assert.deepEqual(columns, [...own, "n", "d", "key_1", "N_1", 'it\'s "a"']);
    const fields = ["9007199254740993", "0.10", "k", true, '{"x":1}'];
    assert.deepEqual(rows[0], ["k0", first, "2", "1099511627776", ...fields]);
    assert.deepEqual(
      rows.slice(1).map(([, value, , , ...rest]) => [value, ...new Set(rest)]),
      ["text", "", "[1]", String.raw`\xFF\x5CA`].map((value) => [value, null]),
    );
  });

  it("keeps every digit of numbers in mixed and nested fields", async () => {
    const long = "12345678901234567.89";
    const values = [`{"m":${long},"j":[${long}]}`, '{"m":0.10}', '{"m":"none","\\u0000":{}}'];
    assert.deepEqual((await answer("select m, j from records('')", values)).rows, [
      [long, `[${long}]`],
      ["0.10", null],
      ["none", null],
    ]);
  });

  it("prints times in UTC, whatever the machine's time zone", async () => {
    // The library's default on a machine in Tokyo.
    DuckDBTimestampTZValue.timezoneOffsetInMinutes = 9 * 60;
    const { rows } = await answer("select '2024-07-01 00:00:00'::timestamptz");
    assert.deepEqual(rows, [["2024-07-01 00:00:00+00"]]);
  });

  it("prints infinite dates and timestamps as such, also inside other values", async () => {
    const types = [
      "date",
      "timestamp",
      "timestamptz",
      "timestamp_s",
      "timestamp_ms",
      "timestamp_ns",
    ];
    const columns = types.map((type) => `['infinity', '-infinity', null]::${type}[]`);
    const { rows } = await answer(`select ${columns.join()}, 'infinity'::date, date '2024-07-01'`);
    const infinite = types.map(() => ["infinity", "-infinity", null]);
    assert.deepEqual(rows, [[...infinite, "infinity", "2024-07-01"]]);
  });

  it("finds prefixes wherever the parser does, and nowhere else", async () => {
    const { prefixes } = await answer(`
      with a as (from RECORDS('/it''s/')) -- records('/comment/')
      select 'records(''/text/'')', (select count(*) from "records"($$/é/$$))
      from a join records('/A/') using (key) union all select key, 1 from records('/a/')`);
    assert.deepEqual(new Set(prefixes), new Set(["/it's/", "/é/", "/A/", "/a/"]));
  });

  for (const [query, message] of [
    ["selec 1", /syntax error/],
    ["", /one SELECT/],
    ["select 1; select 2", /one SELECT/],
    ["create table t as select 1", /one SELECT/],
    ["load json", /one SELECT/],
    ["with t as (delete from t returning 1) from t", /one SELECT/],
    [`from read_text('${import.meta.filename}')`, /read_text\(\) is not allowed/],
    [`from '${import.meta.dirname}/../../../package.json'`, /disabled/],
    ["from records('/a' || '/')", /one prefix in single quotes/],
    ["select total from records('/a/')", /records\('\/a\/'\) has no records/],
    ["select if(range < 500000, 1, error('late')) from range(600000)", /late/],
    ["select {'__proto__': 1}", /needs to_json/],
    ["from range(100000)", /result too large/],
  ]) {
    it(`refuses with ${message.source}: ${query.split("'")[0]}`, () =>
      assert.rejects(answer(query), { message }));
  }
});

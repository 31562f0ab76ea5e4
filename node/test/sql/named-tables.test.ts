import assert from "node:assert/strict";
import { etcd } from "@pyralog/chain/codec";
import { before, describe, it } from "mocha";
import { aDatabase, aTable } from "./a-database.ts";

const id = "0189f7c2-0000-7000-8000-00000000000a";
const first =
  '{"t":"é\'","b":true,"i":-7,"n":9007199254740993,"f":-0.0,"d":19.9,"day":"2024-02-29",' +
  `"at":"2024-02-29T09:00:00.25","z":"2024-02-29T09:00:00+09:00","u":"${id}","j":{"x":[1.10]}}`;
const columns =
  "t text not null; b boolean; i integer; n bigint; f double; d decimal(18,2); day date; " +
  "at timestamp; z timestamptz; u uuid; j json";
const onPage = () => assert.fail("it read records");
const untyped = (...texts) => ({ parameters: texts.map((text) => ({ text })) });

describe("a named table", () => {
  let database;
  const rowsOf = async (query, options) => (await database.query(query, options)).rows;

  before(async () => {
    database = await aDatabase();
    await database.write("/things/1", first);
    await database.write("/things/2", String.raw`{"t":"","i":1.5,"d":"x","j":"\ud800"}`);
    await database.write("/things/3", "not JSON");
    await database.write("/things/4", "\uFEFF{}\r\n");
    await database.define(aTable("things", { columns }));
    await database.define(aTable("empty", { columns: "a integer" }));
  });

  it("has its key, its columns in their types, and its revisions", async () => {
    const result = await database.query("from public.THINGS limit 1", { mode: "exact" });
    const times = ["2024-02-29", "2024-02-29 09:00:00.25", "2024-02-29 00:00:00+00"];
    const numbers = [-7, "9007199254740993", "-0", "19.90"];
    const row = ["/things/1", "é'", true, ...numbers, ...times, id, '{"x":[1.10]}', "2", "2"];
    assert.deepEqual([result.rows, result.warnings], [[row], []]);
    assert.deepEqual(result.types.slice(6, 12), [
      "DECIMAL(18,2)",
      "DATE",
      "TIMESTAMP",
      "TIMESTAMP WITH TIME ZONE",
      "UUID",
      "JSON",
    ]);
    assert.deepEqual(await rowsOf("select count(*), sum(a) from empty"), [["0", null]]);
  });

  it("gives NULL and a warning for what does not fit, in the columns that a query uses", async () => {
    const result = await database.query("select t, i, j from things where key > '/things/1'");
    assert.deepEqual(result.rows, [
      ["", null, '"\uFFFD"'],
      [null, null, null],
      [null, null, null],
    ]);
    assert.deepEqual(result.unreadable, [{ prefix: "/things/", count: 1n, firstKey: "/things/3" }]);
    assert.equal(result.warnings.length, 3);
    assert.match(result.warnings[1], /^"t" .* in "\/things\/4" it is missing/);
    assert.match(result.warnings[2], /^"i" .* 1 record .* "\/things\/2" it must be an integer/);
  });

  for (const select of [
    "#4 from things",
    "x from things o(k, t, b, x)",
    "(things).i from things",
    "o.to_json()->>'i' from things o",
    "unnest(o) from things o",
    "columns('^i$') from things",
    "i.abs() from things",
    '"I" from things',
    "count(*) * 7 from things natural join (select -7 as i)",
    "count(*) * 7 from things join (select -7 as i) using (i)",
  ]) {
    it(`converts the field that this uses without a plain name: ${select}`, async () => {
      const [row] = await rowsOf(`select ${select} limit 1`);
      assert.ok(new Set(row.map(Number).map(Math.abs)).has(7));
    });
  }

  it("is in the catalog, and is described without a read", async () => {
    assert.deepEqual(await rowsOf("show tables", { onPage }), [["empty"], ["things"]]);
    const listed = "select table_schema from information_schema.tables where table_name = 'empty'";
    assert.deepEqual(await rowsOf(listed, { onPage }), [["public"]]);
    for (const query of ["describe empty", "show empty"]) {
      const [key, column] = await rowsOf(query, { onPage });
      assert.deepEqual([key[0], column[0], column[1]], ["key", "a", "INTEGER"]);
    }
    await assert.rejects(rowsOf("select typo from things", { onPage }), { kind: "unknownColumn" });
  });

  it("describes a query's parameters and columns", async () => {
    const query = "select d, $4, j from things where i = $1 and things.at < $2 and n = $3 limit $5";
    const parameters = [{ text: null }, { text: null }, { text: null, type: "smallint" }];
    const result = await database.query(query, { mode: "describe", parameters });
    assert.deepEqual(result.types, ["DECIMAL(18,2)", "VARCHAR", "JSON"]);
    const types = ["INTEGER", "TIMESTAMP", "SMALLINT", "VARCHAR", "BIGINT"];
    assert.deepEqual(result.parameterTypes, types);
    const plain = await database.query("select j, i from records('/things/')", {
      mode: "describe",
    });
    assert.deepEqual([plain.types, plain.rows], [["JSON", "DECIMAL(38,1)"], []]);
  });

  it("takes parameters as values, typed or not", async () => {
    const query = "select key, $2 from things where d = $1 and $3::int is null";
    const text = "'; drop table things; --\0";
    assert.deepEqual(await rowsOf(query, untyped("19.9", text, null)), [["/things/1", text]]);
    assert.deepEqual(await rowsOf("select 1 from things where d = $1", untyped("19.904")), []);
    const listed = "select i from things where i = any($1) and key = any($2)";
    assert.deepEqual(await rowsOf(listed, untyped("[-7]", '["/things/1"]')), [[-7]]);
    const { parameterTypes } = await database.query(listed, { mode: "describe" });
    assert.deepEqual(parameterTypes, ["INTEGER[]", "VARCHAR[]"]);
    const parameters = [
      { text: "0.1", type: "numeric" },
      { text: '["9007199254740993", null]', type: "bigint[]" },
    ];
    const typed = "select $1 + 0.2 from things where n = any($2)";
    assert.deepEqual(await rowsOf(typed, { parameters }), [["0.3"]]);
  });

  for (const [query, kind, parameters = []] of [
    ["selec 1", "syntax"],
    ["delete from things", "write"],
    ["explain drop table things", "write"],
    ["from thing", "unknownTable"],
    ["select things.x from things", "unknownColumn"],
    ["select nothing(1)", "unknownFunction"],
    ["select key from things, empty", "ambiguousColumn"],
    ["select t, count(*) from things", "grouping"],
    ["from things where i = 'x'", "conversion"],
    ["select 2147483647 + 1", "outOfRange"],
    ["select 1 // 0", "divisionByZero"],
    ["from read_csv('x')", "unsupported"],
    ["select $1", "parameter"],
    ["select $name", "parameter"],
    ["select 1", "parameter", [{ text: "1" }]],
    ["select $1", "parameter", [{ text: "1", type: "int from things" }]],
    ["select $1", "parameter", [{ text: "1", type: "int[]" }]],
    ["select $1", "conversion", [{ text: "x", type: "int" }]],
  ]) {
    it(`refuses with its kind: ${JSON.stringify([query, kind, parameters])}`, () =>
      assert.rejects(database.query(query, { parameters }), { reason: "SQL_INVALID", kind }));
  }

  it("gets a proposal of columns that fit its records", async () => {
    await database.write("/new/1", first);
    await database.write("/new/2", '{"t":"a","T":1,"key":1,"d":100.25,"f":1e300,"u":3}');
    await database.write("/new/3", "[]");
    const { bytes } = await database.run("/new/", { mode: "infer" });
    const proposal = etcd.inferColumnsResponseWire.decode(bytes);
    const expected =
      "t text not; b boolean; i bigint; n bigint; f double not; d decimal(18,2) not; day date; " +
      "at timestamp; z timestamptz; u json not; j json";
    assert.deepEqual(proposal.columns, aTable("new", { columns: expected }).columns);
    assert.match(proposal.warnings.join(), /^1 of 3 .*"\/new\/3".*"T" is left out.*"key" is left/);
  });
});

import assert from "node:assert/strict";
import fc from "fast-check";
import { before, describe, it } from "mocha";
import { sized } from "../../../chain/test/sized.ts";
import { aDatabase, aTable } from "./a-database.ts";
import * as generated from "./a-query.ts";

const { columnList, columnNames } = generated;
const keyOf = (number) => `/o/${String(number).padStart(4, "0")}`;
const write = fc.tuple(generated.key, fc.option(generated.value, { nil: undefined }));

/** No condition or limit passes into these subqueries, and the tables in them have no index. */
function withoutNarrowing(query) {
  const whole = query.replaceAll("@r", "(from records('/t/'))");
  return whole.replaceAll(/@[tu]/g, "(from plain)");
}

function assertMistyped(error) {
  assert.match(error.kind, /^(?:binding|conversion|unknown|ambiguous)/, error);
}

describe("narrowing and indexes", () => {
  it("change no result, under a running writer and at past revisions", async () => {
    const database = await aDatabase();
    const { machine } = database.backend;
    const table = { columns: columnList, prefix: "/t/" };
    const writeAll = async (writes) => {
      for (const [key, value] of writes) await database.write(key, value);
    };
    await writeAll(fc.sample(write, 60));
    await database.define(aTable("plain", table));
    for (const name of ["t", "u"]) {
      await database.define(aTable(name, { ...table, indexes: columnNames }));
    }
    const outcomes = { compared: 0, refused: 0 };
    const run = fc.record({
      query: generated.query,
      parameter: generated.parameter,
      writes: fc.array(write, { maxLength: 4 }),
      age: fc.option(fc.nat(40), { freq: 2, nil: 0 }),
    });
    const property = fc.asyncProperty(run, async ({ query, parameter, writes, age }) => {
      const revision = BigInt(Math.max(2, machine.revision - age));
      const parameters = query.includes("$1") ? [parameter] : [];
      const expected = await database
        .query(withoutNarrowing(query), { parameters, revision })
        .catch(assertMistyped);
      // A query whose types do not fit has no result to keep.
      if (expected === undefined) return void outcomes.refused++;
      const pending = [...writes];
      const actual = await database.query(
        query.replaceAll("@r", "records('/t/')").replaceAll(/@(?=[tu])/g, ""),
        {
          parameters,
          revision: age === 0 ? undefined : revision,
          onPage: () => writeAll(pending.splice(0, 1)),
        },
      );
      outcomes.compared++;
      assert.deepEqual([actual.types, actual.rows], [expected.types, expected.rows]);
      if (!query.includes("@r")) return undefined;
      assert.deepEqual(
        [actual.columns, actual.unreadable],
        [expected.columns, expected.unreadable],
      );
      return undefined;
    });
    await fc.assert(property, { numRuns: sized({ short: 60, long: 3000 }), endOnFailure: true });
    assert.ok(outcomes.compared > outcomes.refused);
  }).timeout(sized({ short: 120_000, long: 900_000 }));

  it("find keys that are not UTF-8 where their text sorts", async () => {
    const { write: put, define, query } = await aDatabase();
    for (const key of ["a\u0001\u00FF", "aA", "aa", "ab", "a\u00FF"]) await put(`/t/${key}`, "{}");
    await define(aTable("t", { columns: "i integer" }));
    const [low, high] = [String.raw`/t/a\x01\xFF`, String.raw`/t/a\xFF`];
    for (const [clauses, keys] of [
      [`where key = '${high}'`, [high]],
      ["where key between '/t/a[' and '/t/a]'", [low, high]],
      ["order by key limit 1", ["/t/aA"]],
      ["where key > '/t/aA' order by key limit 2", [low, high]],
    ]) {
      assert.deepEqual((await query(`select key from t ${String(clauses)}`)).rows.flat(), keys);
    }
  });
});

describe("EXPLAIN", () => {
  let database;
  const reads = async (query, options) =>
    (await database.query(`/* what */ explain ${query}`, options)).rows.map((row) => row.join("|"));

  before(async () => {
    database = await aDatabase();
    for (let at = 0; at < 2500; at++) {
      await database.write(keyOf(at), `{"who":"w${at % 500}","total":${at}.5,"day":"2024-01-01"}`);
    }
    const columns = "who text; total decimal(18,2); day date";
    await database.define(aTable("o", { columns, indexes: ["who", "total"] }));
  });

  for (const [query, expected, ...parameters] of [
    ["select sum(total) from o", "o|scan|2500|total"],
    ["select count(*) from o where day > '2024-01-01'", "o|scan|2500|day"],
    ["from o where key = $1", 'o|keys "/o/0007"|1|who, total, day', { text: "/o/0007" }],
    ["select 1 from o where key like '/o/001%'", 'o|keys ["/o/001", "/o/002")|10|'],
    ["select 1 from o where key = '/p/'", "o|nothing|0|"],
    ["select upper(who) from o limit 3 offset 1", "o|scan, limit 4|4|who"],
    ["select 1 from o where key > '/o/2' order by key limit 2", /limit 2\|2\|$/],
    ["select 1 from o where who in ('w1', 'w2')", "o|index on who|10|who"],
    ["select 1 from o where who = any($1)", /index on who\|5/, { text: '["w1"]', type: "text[]" }],
    ["select 1 from o where total between 10 and $1", /index on total\|10\|/, { text: "20" }],
    ["select 1 from o where total > 0 and who = 'w1'", "o|index on who|5|who, total"],
    ["select 1 from o where who = 'w1' or key = '/o/0002'", "o|index on who, keys|6|who"],
    ["select 1 from o a join o b on b.key = '/o/0002' where a.who = 'w1'", /keys\|6\|/],
    ["select 1 from o where total > 0", /scan, because the index finds too many records\|2500/],
    ["with o as (select 1) from o", undefined],
  ]) {
    it(`shows what is read for: ${JSON.stringify(query)}`, async () => {
      const [row] = await reads(query, { parameters });
      if (expected instanceof RegExp) assert.match(row, expected);
      else assert.equal(row, expected);
    });
  }

  it("shows a scan at a revision from before the index, or while it is built", async () => {
    const table = aTable("young", { columns: "day date", indexes: ["day"], prefix: "/o/" });
    await database.define(table, { builds: false });
    const [row] = await reads("from young where day = '2024-01-02'");
    assert.match(row, /scan, because the index on day is not ready/);
  });

  it("shows that records() reads again only the parts that were written", async () => {
    const query = "from records('/o/') where key = '/o/0007'";
    const inferred = async (options) =>
      Number(/(\d+) records to infer/.exec(await reads(query, options))?.[1] ?? 0);
    const total = async (options) => (await database.query(query, options)).rows[0][5];
    assert.deepEqual([await inferred(), await inferred()], [2500, 0]);
    await database.write("/p/", "elsewhere");
    assert.deepEqual([await inferred(), await total()], [0, "7.5"]);
    const revision = BigInt(database.backend.machine.revision);
    await database.write("/o/1500", '{"total":0.125}');
    await database.write("/o/2400", "not JSON");
    assert.deepEqual([await inferred(), await total()], [1500, "7.500"]);
    assert.match((await database.query(query)).warnings.join(), /^1 record .*"\/o\/2400"/);
    assert.equal(await total({ revision }), "7.5");
    await database.write("/o/0001", '{"total":0.25}');
    await database.propose({ compaction: { revision: revision + 3n, physical: false } });
    assert.equal(await inferred(), 2500);
    await database.write("/o/1500");
    assert.deepEqual([await inferred(), await total()], [999, "7.50"]);
  });
});

/** `pyralog table | index | data find` and the library, against the data API in this process. */
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import fc from "fast-check";
import { afterEach, beforeEach, describe, it } from "mocha";
import { etcd } from "@pyralog/chain/codec";
import { raiseLevelRequest } from "@pyralog/node/cluster/machine";
import * as exported from "@pyralog/wallet-cli/commands";
import { connectActors } from "../../../../sdk/src/library/actors.ts";
import { connectData } from "../../../../sdk/src/library/data.ts";
import { aWallet } from "../../../../wallet-cli/test/commands/a-wallet.ts";
import { aDataPort } from "../a-data-port.ts";

const columns =
  'customer text NOT NULL, total numeric(18, 2), "placed at" timestamp with time zone';
const orders = { name: "orders", prefix: "/o/", columns, isStrict: true };
const unchanged = { name: "orders", add: [], change: [], drop: [] };
const comparisons: Record<string, (one, other) => boolean> = {
  eq: (one, other) => one === other,
  ne: (one, other) => one !== other,
  lt: (one, other) => one < other,
  lte: (one, other) => one <= other,
  gt: (one, other) => one > other,
  gte: (one, other) => one >= other,
};

const commands = { ...exported };
const finding = (...conditions) => ["findRecords", { table: "orders", conditions }];
const compared = (operand) =>
  fc.dictionary(fc.constantFrom(...Object.keys(comparisons)), operand, { minKeys: 1, maxKeys: 2 });

describe("tables", () => {
  let port, wallet, data, endpoint;

  beforeEach(async () => {
    [port, wallet] = [await aDataPort(), aWallet()];
    await port.backend.propose(raiseLevelRequest(2));
    endpoint = `127.0.0.1:${port.port}`;
    data = await connectData({ endpoints: [endpoint] });
  });

  afterEach(async () => {
    data.close();
    await port.stop();
    wallet.remove();
  });

  const run = ([name, words = {}], options = {}) =>
    wallet.run((context) => commands[name](context, { endpoint, ...words }), options);
  const json = async (command) => JSON.parse((await run(command, { json: true })).out);
  const post = async (route, body) => {
    const request = { method: "POST", body: JSON.stringify(body) };
    return (await fetch(`http://${endpoint}/v3/tables/${route}`, request)).json();
  };

  it("are created, shown, altered and dropped, and say which records do not fit", async () => {
    await data.put("/o/1", '{"customer":"ada","total":1.5}');
    await data.put("/o/2", '{"customer":"bob","total":1.005}');
    assert.equal((await run(["createTable", orders], { dryRun: true })).exit, 0);
    assert.equal(
      (await run(["createTable", orders])).out,
      `orders is created

orders: the records under /o/; writes that do not fit are refused
column     type           index
customer   text not null
total      decimal(18,2)
placed at  timestamptz

checked 2 records: 1 does not fit
  /o/2: the field "total" must have at most 2 decimal places
They stay as they are, such fields read as NULL, and their next write must fit.
`,
    );
    await run(["createIndex", { table: "orders", column: "placed at", waits: false }]);
    const change = { add: ["note text"], change: ["total double"], drop: ["placed at"] };
    const { table, misfits } = await json(["alterTable", { ...unchanged, ...change }]);
    assert.deepEqual(
      table.columns.map(({ type }) => type),
      ["text", "double", "text"],
    );
    assert.deepEqual([table.indexes, misfits], [[], { examined: 2, count: 0, records: [] }]);
    assert.deepEqual((await json(["listTables"])).tables, [table]);
    assert.deepEqual(await json(["dropTable", { name: "orders" }]), { dropped: "orders" });
    assert.deepEqual(await data.tables.list(), []);
    assert.match(await data.get("/o/2"), /bob/);
  });

  it("refuse bad requests with advice", async () => {
    await run(["createTable", orders]);
    const file = join(wallet.home, "orders.csv");
    writeFileSync(file, 'key,value\n/o/é,{}\n/o/1,"{""customer"":""a""}"\n');
    for (const [command, message] of [
      [["createTable", orders], /has this name already: orders\. Change it/],
      [["createTable", { ...orders, name: "b", columns: "a text, b" }], /column 2 needs a name/],
      [["createTable", { ...orders, name: "b", columns: "a int primary key" }], /use one of text/],
      [["showTable", { name: "other" }], /no table has this name: "other"\. `pyralog table list`/],
      [["alterTable", unchanged], /give --add/],
      [["alterTable", { ...unchanged, drop: ["x"] }], /no column "x"/],
      [["dropIndex", { table: "orders", column: "total" }], /has no index on "total"/],
      [["putRecord", { key: "/o/1", value: '{"customer":1}' }], /"customer" must be a string/],
      [["importRecords", { file }], /"customer" must not be missing .*"\/o\/é"\) at line 2\./],
      [finding("customer"), /a condition is one argument/],
      [finding("x=1"), /no column "x"/],
      [finding("total>much"), /the value for "total" must be a number/],
      [["findRecords", { table: "orders", conditions: [], revision: "99" }], /future revision/],
    ]) {
      const { exit, error } = await run(command);
      assert.equal(exit, commands.exitCodes.usage, error);
      assert.match(error, message);
    }
    const alarm = { action: etcd.alarmAction.activate, memberId: 1n, alarm: 1 };
    await port.backend.propose({ alarm });
    await assert.rejects(data.tables.createIndex("orders", "total"), /space exceeded/);
    await assert.rejects(data.find("orders", { total: undefined }), { code: "USAGE" });
  });

  it("are searched with the same result by an index and by a scan", async () => {
    const all = Array.from({ length: 40 }, (_, at) => ({
      key: `/o/${at}`,
      a: `${at % 7}`,
      b: at % 5,
    }));
    for (const { key, ...fields } of all) await data.put(key, JSON.stringify(fields));
    await data.put("/o/null", "{}");
    for (const name of ["plain", "indexed"]) {
      await data.tables.create(name, { prefix: "/o/", columns: "a text, b integer" });
    }
    await Promise.all(["a", "b"].map((column) => data.tables.createIndex("indexed", column)));
    const where = fc.record(
      {
        a: compared(fc.nat(7).map(String)),
        b: compared(fc.nat(10).map((halves) => halves / 2)),
        key: compared(fc.nat(40).map((at) => `/o/${at}`)),
      },
      { requiredKeys: ["b"] },
    );
    const property = fc.asyncProperty(where, async (given) => {
      const holds = (record) =>
        Object.entries(given).every(([column, each]) =>
          Object.entries(each).every(([name, operand]) =>
            comparisons[name](record[column], operand),
          ),
        );
      const expected = all
        .filter(holds)
        .map(({ key }) => key)
        .toSorted();
      for (const table of ["plain", "indexed"]) {
        const { records } = await data.find(table, given);
        assert.deepEqual(records.map(({ key }) => key).toSorted(), expected);
      }
    });
    await fc.assert(property, { numRuns: 40 });

    const words = { table: "indexed", conditions: ["b = 1", "a>='3'"], limit: "2" };
    const { out, error } = await run(["findRecords", words]);
    assert.equal(out, '/o/11 = {"a":"4","b":1}\n/o/26 = {"a":"5","b":1}\n');
    assert.match(error, /^2 records at revision 42; read 8 by the index on b$/m);
    const { indexes } = await json(["listIndexes", { name: "" }]);
    assert.deepEqual(
      indexes.map(({ state, keysDone }) => `${state} ${keysDone}`),
      ["ready 41", "ready 41"],
    );
  });

  it("are served by the JSON gateway, which refuses unknown fields", async () => {
    const table = { name: "t", prefix: btoa("/o/"), columns: [{ name: "a", type: "int" }] };
    const misspelt = await post("create", { ...table, strict: true });
    assert.match(misspelt.message, /^unknown field "strict": expected name, .* is_strict/);
    const nested = await post("create", { ...table, columns: [{ name: "a", not_null: true }] });
    assert.match(nested.message, /^unknown field "not_null"/);
    await post("create", { ...table, isStrict: true });
    await assert.rejects(data.put("/o/1", '{"a":"x"}'), /"a" must be an integer/);
    await data.put("/o/1", '{"a":1}');
    await data.put("/o/2", '{"a":2}');

    const index = { table: "t", column: "a" };
    assert.equal((await post("createindex", index)).tables[0].indexes[0].column, "a");
    const conditions = [{ column: "a", operator: ">", value: "1" }];
    const { result } = await post("find", { table: "t", conditions, limit: 1 });
    assert.deepEqual([result.kvs.length, atob(result.kvs[0].key)], [1, "/o/2"]);
    const huge = await post("find", { table: "t", limit: String(2n ** 63n) });
    assert.match(huge.error.message, /field limit: expected an integer from 0/);
    await post("dropindex", index);
    await post("alter", { name: "t", strictness: { is_strict: false } });
    const listed = { ...table, columns: [{ name: "a", type: "integer" }] };
    assert.deepEqual((await post("list", {})).tables, [listed]);
    await post("drop", { name: "t" });
    assert.equal((await post("list", {})).tables, undefined);
  });

  it("fail an actor's turn whose state does not fit, and let it go on", async () => {
    const prefix = "/actors/state/stock/";
    await data.tables.create("stock", { prefix, columns: "count integer", strict: true });
    const actors = await connectActors({ endpoints: [endpoint] });
    const on = { set: (actor, count) => (actor.state.count = count) };
    try {
      await actors.run({ stock: { initial: {}, on } }, { attempts: 1, log: () => undefined });
      const stock = actors.get("stock", "desks");
      await assert.rejects(stock.call("set", { payload: "many" }), /"count" must be an integer/);
      assert.equal(await stock.call("set", { payload: 3 }), 3);
    } finally {
      await actors.close();
    }
  });
});

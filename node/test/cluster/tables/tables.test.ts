import assert from "node:assert/strict";
import { describe, it } from "mocha";
import { bytesFromText } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { raiseLevelRequest } from "#cluster/machine";
import { aDelete, aPut, aTxn, Cluster, putInside, txnInside } from "../mvcc/a-cluster.ts";
import { aCommand, aTable, defining } from "./a-table.ts";

function withTables(...tables) {
  const cluster = new Cluster({ cacheBytes: 1 << 20 });
  cluster.tell(raiseLevelRequest(2));
  for (const table of tables) cluster.do("nothing", defining(cluster.machine, table));
  return cluster;
}

const strict = aTable({ columns: ["n:integer!", "note:text"], isStrict: true });
const columns = (count) => Array.from({ length: count }, (_, at) => `c${at}:text`);

describe("a table's definition", () => {
  it("is refused if SQL could not name it, or an index could not serve it", () => {
    const cluster = withTables();
    for (const fields of [
      { name: "" },
      { name: "Orders" },
      { name: "pg_class" },
      { name: "a".repeat(64) },
      { prefix: "" },
      { columns: [] },
      { columns: columns(501) },
      { columns: ["n:money"] },
      { columns: ["Key:text"] },
      { columns: ["n:text", "N:text"] },
      { columns: ["a\0b:text"] },
      { indexes: ["other"] },
      { indexes: ["n", "n"] },
      { columns: ["n:json"], indexes: ["n"] },
    ]) {
      const refusal = cluster.tell(defining(cluster.machine, aTable(fields)));
      assert.equal(refusal, "TABLE_INVALID", JSON.stringify(fields));
    }
    assert.deepEqual(cluster.machine.tables.list(), []);
  });

  it("is refused beyond the limits, to which nested prefixes add up", () => {
    const indexes = columns(16).map((column) => column.split(":")[0]);
    const cluster = withTables(aTable({ columns: columns(16), indexes }));
    const another = (prefix) =>
      defining(cluster.machine, aTable({ name: "u", prefix, indexes: ["n"] }));
    assert.equal(cluster.tell(another("/")), "TABLES_TOO_MANY");
    assert.equal(cluster.tell(another("/p/x")), "TABLES_TOO_MANY");
    cluster.do("nothing", another("/q/"));
    const copy = (length, fields) => {
      const tables = Array.from({ length }, (_, at) => aTable({ ...fields, name: `t${at}` }));
      return cluster.tell(aCommand({ copy: { tables } }));
    };
    assert.equal(copy(5, { isStrict: true }), "TABLES_TOO_MANY");
    assert.equal(copy(1001, {}), "TABLES_TOO_MANY");
    assert.equal(copy(600, { prefix: "p".repeat(1000) }), "TABLES_TOO_MANY");
  });

  it("replaces only the one that its author saw", () => {
    const cluster = withTables(strict);
    assert.equal(cluster.tell(aCommand({ change: { after: aTable() } })), "TABLE_CHANGED");
    assert.equal(cluster.tell(aCommand({ change: { before: aTable() } })), "TABLE_CHANGED");
  });
});

describe("a strict table", () => {
  it("refuses every request with a put that does not fit, also after a restart", () => {
    const cluster = withTables(strict);
    cluster.save();
    cluster.restart();
    const [good, bad] = ['/p/1={"n":1,"extra":[]}', '/p/2={"n":"one"}'];
    const puts = [good, bad].map((record) => aPut(record).put);
    for (const request of [
      aPut(bad),
      aTxn({ success: [putInside(good), putInside(bad)] }),
      aTxn({ success: [txnInside({ failure: [putInside(bad)] })] }),
      { bulkBatch: { client: 1n, sequence: 1n, puts } },
    ]) {
      assert.equal(cluster.tell(request), "TABLE_MISFIT");
    }
    assert.equal(cluster.machine.revision, 1);
    for (const record of [good, "/p=text", "/p0=text"]) cluster.do("put", aPut(record));
  });

  it("names the field, the table and the key, but not the value", () => {
    const { tables } = withTables(strict).machine;
    const put = { ...etcd.putRequestWire.empty(), key: bytesFromText("/p/é") };
    const detailOf = (value) =>
      tables.refusalOf({ put: { ...put, value: bytesFromText(value) } }).detail;
    assert.deepEqual(["[]", '{"n":null}', '{"n":1,"note":7}'].map(detailOf), [
      'the value must be a JSON object (table t, key "/p/é")',
      'the field "n" must not be missing or null (table t, key "/p/é")',
      'the field "note" must be a string (table t, key "/p/é")',
    ]);
  });

  it("leaves earlier records alone, and lets them be deleted or change their lease", () => {
    const cluster = withTables();
    cluster.do("put", aPut("/p/1=old"));
    cluster.do("nothing", defining(cluster.machine, strict));
    cluster.do("put", aPut("/p/1", { ignoreValue: true }));
    assert.equal(cluster.tell(aPut("/p/1=old")), "TABLE_MISFIT");
    cluster.do("deleteRange", aDelete("/p/1"));
  });
});

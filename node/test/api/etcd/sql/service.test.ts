import assert from "node:assert/strict";
import { etcd } from "@pyralog/chain/codec";
import { afterEach, beforeEach, describe, it } from "mocha";
import { LoneCluster } from "../../../../../testnet/test/kit/lone-cluster.ts";
import { ClusterHandler } from "../../../../src/api/etcd/cluster-handler.ts";
import { SqlQueries } from "../../../../src/api/etcd/sql/queries.ts";
import { sqlMethods } from "../../../../src/api/etcd/sql/service.ts";

const limits = { timeoutMs: 50_000, memoryBytesMax: 2 ** 30, resultBytesMax: 2 ** 20 };
const remoteVisitor = { header: (name) => (name === "remote-visitor" ? "true" : undefined) };
const outside = "192.0.2.1";

describe("the SQL service", () => {
  let backend;
  const started = [];
  beforeEach(() => void (backend = new LoneCluster()));
  afterEach(async () => {
    backend.stop();
    await Promise.all(started.splice(0).map((queries) => queries.close()));
  });

  /** The host is only passed to the service; no socket is opened. */
  function service({ host = "127.0.0.1", ...settings }) {
    const sql = { ...limits, access: "local", queriesMax: 1, ...settings };
    const handler = new ClusterHandler({ backend, nowSecond: () => 1 });
    const queries = new SqlQueries(handler, sql);
    started.push(queries);
    const [method] = Object.values(sqlMethods(queries, host));
    return async (query, more = {}) => {
      const caller = { header: () => undefined, signal: new AbortController().signal, ...more };
      const request = etcd.sqlRequestWire.encode({ query, revisions: [], parameters: [] });
      return etcd.sqlResponseWire.decode(await method.answer(request, caller)).rows;
    };
  }

  it("is off on a non-loopback address, and for the explorer's remote visitors", async () => {
    const off = { reason: "SQL_DISABLED", message: /access = "on"/ };
    await assert.rejects(service({ access: "off" })("select 1"), off);
    await assert.rejects(service({ host: outside })("select 1"), off);
    await assert.rejects(service({})("select 1", remoteVisitor), off);
  });

  it("needs a user there once it is on", async () => {
    const query = service({ host: outside, access: "on" });
    await assert.rejects(query("select 1"), { reason: "SQL_DISABLED", message: /needs a user/ });
    await backend.propose({
      authUserAdd: { ...etcd.authUserAddRequestWire.empty(), name: "root" },
    });
    await backend.propose({ authRoleAdd: { name: "root" } });
    await backend.propose({ authUserGrantRole: { user: "root", role: "root" } });
    await backend.propose({ authEnable: {} });
    await assert.rejects(query("select 1"), { code: "USER_EMPTY" });
    assert.deepEqual(await query("select 1", { commonName: "root" }), ["[1]"]);
  });

  it("refuses a query beyond the bound, until a caller has left", async () => {
    const query = service({});
    const leaving = new AbortController();
    const first = query("select 1", { signal: leaving.signal });
    await assert.rejects(query("select 2"), { reason: "SQL_BUSY" });
    leaving.abort(new Error("left"));
    await assert.rejects(first, { message: "left" });
    await assert.rejects(query(" ".repeat(70_000)), { message: /at most 65536 bytes/ });
    await assert.rejects(query("select 1\0"), { reason: "SQL_INVALID" });
  });
});

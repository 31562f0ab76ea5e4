/** The PostgreSQL port over a cluster in memory. `judge/postgres` has the catalog and the types. */
import assert from "node:assert/strict";
import { once } from "node:events";
import { connect } from "node:net";
import { bytesFromText } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { createSqlQueries, sharedPasswords } from "@pyralog/node/api/etcd";
import { Accounts, postgresLimits, PostgresServer } from "@pyralog/node/api/postgres";
import { afterEach, beforeEach, describe, it } from "mocha";
import pg from "pg";
import { openPostgres } from "../../../../node/src/runtime/cluster/open-postgres.ts";
import { LoneCluster } from "../../kit/lone-cluster.ts";
import { portOf } from "../port-of.ts";
import * as files from "../tls-certificates.ts";

const host = "127.0.0.1";
const log = { write: () => undefined };
const limits = {
  timeoutMs: 200_000,
  memoryBytesMax: 2 ** 30,
  resultBytesMax: 2 ** 20,
  queriesMax: 1,
};
const tls = { certificate: files.serverCertificate, key: files.serverKey };
const open = ({ sql, ...parts }) => openPostgres(sql, parts);

describe("the PostgreSQL port", () => {
  let backend, closing;
  beforeEach(() => void ([backend, closing] = [new LoneCluster(), []]));
  afterEach(async () => {
    for (const close of closing.toReversed()) await close();
    backend.stop();
  });

  function partsOf(settings = {}) {
    const sql = { ...limits, access: "local", ...settings };
    const queries = createSqlQueries({ backend }, sql);
    closing.push(() => queries.close());
    return { backend, queries, sql, host, log, hasTls: false };
  }

  async function serve(options = {}) {
    const accounts = new Accounts({ ...partsOf(), hasTls: "tls" in options });
    const server = new PostgresServer({ accounts, connectionsMax: 10, log, ...options });
    await server.listen({ host, port: 0 });
    closing.push(() => server.close());
    const logIn = async (login = {}) => {
      const client = new pg.Client({
        host,
        port: server.port,
        user: "mia",
        password: "first",
        ...login,
      });
      await client.on("error", () => undefined).connect();
      return client;
    };
    return { server, logIn };
  }

  /** The user mia may read `/a/`. */
  async function enableUsers() {
    const hashedPassword = await sharedPasswords.hash("first");
    for (const name of ["root", "mia"]) {
      const user = { ...etcd.authUserAddRequestWire.empty(), name, hashedPassword };
      await backend.propose({ authUserAdd: user });
      await backend.propose({ authRoleAdd: { name } });
      await backend.propose({ authUserGrantRole: { user: name, role: name } });
    }
    const perm = { permType: 0, key: bytesFromText("/a/"), rangeEnd: bytesFromText("/a0") };
    await backend.propose({ authRoleGrantPermission: { name: "mia", perm } });
    await backend.propose({ authEnable: {} });
  }

  const asRoot = async (request) => {
    const header = { id: 0n, username: "root", authRevision: backend.machine.auth.revision };
    assert.equal((await backend.propose({ header, ...request })).kind, "ok");
  };

  it("needs a password once users are on, and ends the sessions from before", async () => {
    const { logIn } = await serve();
    const early = await logIn({ password: undefined });
    await enableUsers();
    await assert.rejects(early.query("select 1"), { code: "28000", severity: "FATAL" });
    await assert.rejects(logIn({ password: "guess" }), { code: "28P01" });
    await assert.rejects(logIn({ user: "nobody" }), { code: "28P01" });
    await (await logIn()).query("select 1");
  });

  it("applies a revoked role and a new password to an open session", async () => {
    await enableUsers();
    const client = await (await serve()).logIn();
    const count = "select count(*) as n from records('/a/')";
    assert.deepEqual((await client.query(count)).rows, [{ n: "0" }]);
    await asRoot({ authUserRevokeRole: { name: "mia", role: "mia" } });
    await assert.rejects(client.query(count), { code: "42501" });
    const hashedPassword = await sharedPasswords.hash("second");
    await asRoot({ authUserChangePassword: { name: "mia", password: "", hashedPassword } });
    await assert.rejects(client.query("select 1"), { code: "28000", severity: "FATAL" });
  });

  it("takes a client certificate for its own user only, and nobody without one", async () => {
    await enableUsers();
    const { logIn } = await serve({ tls: { ...tls, clientAuthorities: files.authority } });
    const ssl = { ca: files.authority, cert: files.clientCertificate, key: files.clientKey };
    await (await logIn({ ssl, password: "unused" })).query("select 1");
    await assert.rejects(logIn({ ssl, user: "root", password: "guess" }), { code: "28P01" });
    await assert.rejects(logIn({ ssl: { ca: files.authority } }));
    await assert.rejects(logIn(), { code: "28000", message: /requires TLS/ });
  });

  /** The addresses are only passed to the rules; no socket is opened. */
  const attempt = (access, more = {}) =>
    new Accounts({ ...partsOf({ access }), host: "192.0.2.1" }).logIn({
      user: "mia",
      isTls: true,
      remoteAddress: "192.0.2.2",
      ...more,
    });

  it("needs access, users and TLS on another address, before it asks for a password", async () => {
    await assert.rejects(attempt("local"), { sqlState: "28000", message: /access = "on"/ });
    await assert.rejects(attempt("on"), { sqlState: "28000", message: /needs a user/ });
    await enableUsers();
    await assert.rejects(attempt("on", { isTls: false }), { message: /needs TLS/ });
    assert.equal(
      await attempt("on", { isTls: false, remoteAddress: "::ffff:127.0.0.1" }),
      undefined,
    );
    assert.notEqual(await attempt("on", { password: "first" }), undefined);
  });

  it("stops a query at its timeout, or when its client leaves", async () => {
    const { logIn } = await serve();
    const endless = "select sum(hash(range)) from range(10000000000000)";
    const [leaving, staying] = [await logIn(), await logIn()];
    const left = leaving.query(endless).catch(() => undefined);
    const hurried = `set statement_timeout = 50; ${endless}`;
    await assert.rejects(staying.query(hurried), { code: "57014", message: /timeout/ });
    await Promise.all([leaving.end(), left]);
    await staying.query("set statement_timeout = 0");
    assert.deepEqual((await staying.query("select 1 + 1 as n")).rows, [{ n: 2 }]);
  });

  it("infers the types of arrays in comparisons, and of operands", async () => {
    const client = await (await serve()).logIn();
    const among = async (condition, ...values) => {
      const text = `select list(n::int order by n) as n from range(4) as t(n) where ${condition}`;
      return (await client.query(text, values)).rows[0].n;
    };
    assert.deepEqual(await among("n=any($1) and n > $2", [1, 2, 3, 9], 1), [2, 3]);
    assert.deepEqual(await among("n <> all ($1) and n != all($2)", [1, 2], []), [0, 3]);
    assert.deepEqual(await among("n = any($1) or n + 1 = any($1)", [2, null]), [1, 2]);
    assert.deepEqual(await among("n = any($1) or n = any($2)", [], null), null);
    assert.deepEqual(await among("n * 1.0 * $1 > $2 + 1", 1.5, 2), [3]);
    assert.deepEqual(await among("n >= any($1::int[])", [2]), [2, 3]);
    assert.deepEqual(
      await among(
        "n::text = any($1)",
        Array.from({ length: 900 }, (_, n) => n + 3),
      ),
      [3],
    );
  });

  it("bounds its sessions, and lets no silent connections keep a client out", async () => {
    const { server, logIn } = await serve({ connectionsMax: 1 });
    const silent = Array.from({ length: postgresLimits.loginsMax + 1 }, () =>
      connect(server.port, host),
    );
    await Promise.race(silent.map((socket) => once(socket.resume(), "close")));
    await logIn();
    await assert.rejects(logIn(), { code: "53300" });
    for (const socket of silent) socket.destroy();
  });

  it("tells its clients that it stops", async () => {
    const { server, logIn } = await serve();
    const told = once(await logIn(), "error");
    await server.close();
    assert.equal((await told)[0].code, "57P01");
  });

  it("moves from a default address that is taken", async () => {
    const postgres = { listen: { host, port: portOf(0) }, isMovable: true, connectionsMax: 1 };
    const servers = [await open(partsOf({ postgres })), await open(partsOf({ postgres }))];
    closing.push(...servers.map((server) => () => server.close()));
    assert.deepEqual(
      servers.map(({ port }) => port),
      [portOf(0), portOf(1)],
    );
  });

  it("fails to start on a chosen address that is taken, unless SQL is off", async () => {
    const { server } = await serve();
    const postgres = { listen: { host, port: server.port }, connectionsMax: 1 };
    await assert.rejects(open(partsOf({ postgres })), { code: "LISTEN_FAILED" });
    assert.equal(await open(partsOf({ postgres, access: "off" })), undefined);
  });
});

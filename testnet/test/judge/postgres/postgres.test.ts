/** PostgreSQL's unmodified clients on shards with TLS and users; and its values as a reference. */
import assert from "node:assert/strict";
import { join } from "node:path";
import { after, before, describe, it } from "mocha";
import pg from "pg";
import { authority } from "../../e2e/tls-certificates.ts";
import { eventually, needs, run, tool } from "../kubernetes/programs.ts";
import { startOriginal } from "./original.ts";
import { startOurs } from "./ours.ts";
import { queries, sameInPostgres } from "./samples.ts";

const ada = { user: "ada", password: "lovelace" };
const administrator = { user: "root", password: "secret" };
const firstOf = async (pool, text) => (await pool.query({ text, rowMode: "array" })).rows[0];
const python = ([script, address], input = "") =>
  run([tool("psycopg/bin/python"), join(import.meta.dirname, script), address], { input });

describe("the PostgreSQL protocol", () => {
  let ours;
  const addressOf = ({ user, password }, port = ours.shardPort) =>
    `postgresql://127.0.0.1:${port}/shop?user=${user}&password=${password}` +
    `&sslmode=verify-full&sslrootcert=${ours.authorityFile}`;
  const psql = (login, ...commands) =>
    run([tool("psql"), "-XA", addressOf(login), ...commands.flatMap((one) => ["-c", one])]);
  const aPool = (login, port = ours.shardPort) =>
    new pg.Pool({ ...login, host: "127.0.0.1", port, database: "shop", ssl: { ca: authority } });

  before(async function () {
    needs(this, "etcdctl", "psql");
    ours = await startOurs();
    for (const port of [ours.rootPort, ours.shardPort]) {
      const count = [
        tool("psql"),
        "-XAt",
        addressOf(ada, port),
        "-c",
        "select count(*) from orders",
      ];
      await eventually(async () => assert.equal(await run(count), "3\n"));
    }
    // The shard has copied the users once it asks for a password.
    const guess = { ...ada, password: "guess" };
    await eventually(() =>
      assert.rejects(psql(guess, "select 1"), /password authentication failed/),
    );
  });
  after(() => ours?.stop());

  it("shows psql the tables that its user may read", async () => {
    const tables = await psql(ada, String.raw`\dt`);
    assert.match(tables, /^public\|orders\|table\|pyralog\npublic\|samples\|.*\n\(2 rows\)/m);
    const described = await psql(ada, String.raw`\d orders`);
    for (const line of [
      "key|text||not null|",
      "customer|text||not null|",
      "total|numeric(18,2)|||",
      "placed|timestamp without time zone|||",
      '"orders_pkey" PRIMARY KEY, btree (key)',
      '"orders_customer_idx" btree (customer)',
    ]) {
      assert.ok(described.includes(line), described);
    }
    assert.match(await psql(ada, String.raw`\l`, String.raw`\dn`), /^shop\|[^]*^public\|/m);
    assert.match(await psql(administrator, String.raw`\d salaries`), /^xmin\|double precision/m);
    await assert.rejects(psql(ada, String.raw`\d salaries`), /Did not find any relation/);
  });

  it("refuses psql a write, and a connection without TLS", async () => {
    await assert.rejects(psql(ada, "drop table orders"), /cannot execute DROP: SQL is read-only/);
    const plain = addressOf(ada).replace("verify-full", "disable");
    await assert.rejects(run([tool("psql"), "-X", plain, "-c", "select 1"]), /requires TLS/);
  });

  it("serves psycopg, SQLAlchemy and pandas", async function () {
    needs(this, "psycopg");
    await python(["analyst.py", addressOf(ada)]);
  });

  it("serves a pool of npm pg that is larger than the number of query processes", async () => {
    const pool = aPool(ada, ours.rootPort);
    const text = "select key, total from orders where customer = any($1) and total > $2 order by 1";
    const asked = { name: "totals", text, values: [["ada", "grace"], 0.15] };
    const results = await Promise.all(Array.from({ length: 8 }, () => pool.query(asked)));
    await pool.end();
    const expected = [
      { key: "/orders/2", total: "0.20" },
      { key: "/orders/3", total: "19.99" },
    ];
    for (const { rows } of results) assert.deepEqual(rows, expected);
  });

  it("serves the JDBC driver, in another time zone", async function () {
    needs(this, "java", "postgresql.jar");
    const java = [tool("java"), "-XX:TieredStopAtLevel=1", "-Duser.timezone=Asia/Tokyo"];
    const program = ["-cp", tool("postgresql.jar"), join(import.meta.dirname, "Report.java")];
    const output = await run([...java, ...program, `jdbc:${addressOf(ada)}`]);
    assert.deepEqual(output.trim().split("\n"), [
      "public",
      "orders samples",
      "key text NO customer text NO total numeric YES placed timestamp YES " +
        "create_revision int8 NO mod_revision int8 NO",
      "key",
      "key customer",
      "true true",
      ...Array.from({ length: 10 }, () => "19.99 2030-01-03 09:00:00.0 1"),
      "numeric 18 2",
      "/orders/1 /orders/2 /orders/3",
      "25006",
    ]);
  });

  it("has PostgreSQL's bytes for every type and format, in both directions", async function () {
    needs(this, "psycopg", "postgres", "initdb");
    const original = await startOriginal();
    try {
      await original.psql(sameInPostgres);
      const [expected, actual] = await Promise.all(
        [original.address, addressOf(ada)].map(async (address) =>
          JSON.parse(await python(["values.py", address], JSON.stringify(queries))),
        ),
      );
      assert.equal(expected.length, 2 * queries.length);
      assert.deepEqual(actual, expected);
    } finally {
      await original.stop();
    }
  });

  describe("its catalog", () => {
    let users;
    before(() => void (users = [aPool(ada), aPool(administrator)]));
    after(() => Promise.all(users.map((pool) => pool.end())));

    it("is of the version that the server announces", async () => {
      const announced = await firstOf(users[0], "show server_version_num");
      const own = await firstOf(users[0], "select current_setting('server_version_num')");
      assert.deepEqual(announced, own);
    });

    it("keeps a table's OID, and nothing else, from one user to the next", async () => {
      const oid = await firstOf(users[0], "select 'orders'::regclass::oid");
      await users[1].query("select pg_advisory_lock(7), 'salaries'::regclass");
      assert.deepEqual(await firstOf(users[0], "select 'orders'::regclass::oid"), oid);
      const traces = `select (select count(*) from pg_class where relname like 'salaries%'),
        (select count(*) from pg_attribute where attname = 'amount'),
        (select count(*) from pg_roles where rolname = 'root'),
        (select count(*) from pg_locks where locktype = 'advisory'), current_user`;
      assert.deepEqual(await firstOf(users[0], traces), ["0", "0", "0", "0", "ada"]);
    });

    it("takes a user who has the name of a built-in role", async () => {
      const user = { user: "pg_monitor", password: "metrics" };
      const text = "select current_user, count(*) from pg_tables where schemaname = 'public'";
      assert.match(await psql(user, text), /^pg_monitor\|0$/m);
    });

    for (const [text, code] of Object.entries({
      "select set_config('session_authorization', 'pyralog', true)": "42501",
      "select set_config_as_superuser('role', 'pyralog', true) from pg_am": "42501",
      "select pg_read_file('PG_VERSION')": "42501",
      "with d as (delete from pg_class returning 1) select * from d": "25006",
      "select * into copy from pg_class": "25006",
      "select count(*), current_user from orders": "0A000",
      "select * from pg_class, salaries": "42P01",
    })) {
      it(`refuses ${text}`, () => assert.rejects(users[0].query(text), { code }));
    }

    it("is replaced after a query that overflows its stack", async () => {
      const deep = `select pg_backend_pid()${"+1".repeat(20_000)}`;
      await assert.rejects(users[0].query(deep), { message: /too complex|stack depth/ });
    });

    it("is killed after a query's deadline, and starts again", async () => {
      const endless = "set statement_timeout = 200; select pg_sleep(1000)";
      await assert.rejects(users[0].query(endless), { code: "57014" });
      const tables = "select count(*) from pg_tables where schemaname = 'public'";
      assert.deepEqual(await firstOf(users[1], tables), ["3"]);
    });
  });
});

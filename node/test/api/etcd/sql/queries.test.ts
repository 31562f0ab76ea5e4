import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { etcd } from "@pyralog/chain/codec";
import { after, before, describe, it } from "mocha";
import { SqlQueries } from "../../../../src/api/etcd/sql/queries.ts";
import { aDatabase, aTable } from "../../../sql/a-database.ts";

const limits = { timeoutMs: 50_000, memoryBytesMax: 2 ** 30, resultBytesMax: 2 ** 20 };

/** Empty if the thread or the process has just ended. */
function textOf(path) {
  try {
    return readFileSync(`/proc/${path}`, "utf8");
  } catch {
    return "";
  }
}

/** The query processes that this thread has started. */
function children() {
  const pids = textOf("thread-self/children").split(" ").filter(Boolean);
  return pids.filter((pid) => /sql\W+child/.test(textOf(`${pid}/cmdline`)));
}

const access = (user, signal = new AbortController().signal) => ({
  host: "127.0.0.1",
  caller: { header: () => undefined, commonName: user, signal },
});

describe("the queries of several users", () => {
  let queries;
  const rowsOf = async (user, query) =>
    etcd.sqlResponseWire.decode(await queries.execute({ ...access(user), query, parameters: [] }))
      .rows;

  const counter = (user) => rowsOf(user, "select current_query_id()");

  before(async () => {
    const { handler, propose, write, define } = await aDatabase();
    for (const name of ["ann", "bob", "root"]) {
      const perm = {
        permType: 0,
        key: Buffer.from(`/${name}/`),
        rangeEnd: Buffer.from(`/${name}0`),
      };
      await write(`/${name}/1`, `{"secret":"of ${name}"}`);
      await define(aTable(name, { columns: "secret text" }));
      await propose({ authUserAdd: { ...etcd.authUserAddRequestWire.empty(), name } });
      await propose({ authRoleAdd: { name } });
      await propose({ authRoleGrantPermission: { name, perm } });
      await propose({ authUserGrantRole: { user: name, role: name } });
    }
    await propose({ authEnable: {} });
    queries = new SqlQueries(handler, { ...limits, access: "local", queriesMax: 1 });
  });

  after(() => queries.close());

  it("see only the tables whose prefix they may read", async () => {
    assert.deepEqual(await rowsOf("ann", "select secret from ann"), ['["of ann"]']);
    assert.deepEqual(await rowsOf("ann", "show tables"), ['["ann"]']);
    assert.deepEqual(await rowsOf("ann", "with bob as (select 1) from bob"), ["[1]"]);
    assert.equal((await queries.tables(access("root"))).length, 3);
    for (const query of ["from bob", "describe bob", "explain from public.bob where false"]) {
      const denied = { code: "PERMISSION_DENIED" };
      await assert.rejects(rowsOf("ann", query), denied);
      await assert.rejects(queries.describe({ ...access("ann"), query, parameters: [] }), denied);
    }
    await assert.rejects(rowsOf("ann", "from bobb"), ({ message }) => !/"bob"/.test(message));
  });

  it("find nothing of the query before, whether it succeeded or failed", async () => {
    const names = "select table_name from information_schema.tables";
    const seed = "select setseed(0.5), secret from ann, (select key from records('/ann/'))";
    const draws = new Set();
    for (const user of ["ann", "bob"]) {
      await rowsOf("ann", seed);
      await assert.rejects(rowsOf("ann", "select error(secret) from ann"), /of ann/);
      assert.deepEqual(await rowsOf(user, names), [`["${user}"]`]);
      draws.add(String(await rowsOf(user, "select random()")));
    }
    assert.equal(draws.size, 2);
    const first = await counter("ann");
    await counter("bob");
    await counter("bob");
    assert.deepEqual(await counter("ann"), first);
  });

  it("share one process, which is replaced when it is killed", async function () {
    if (process.platform !== "linux") return this.skip();
    const others = new Set(children());
    const leaving = new AbortController();
    const query = "select max(hash(range)) from ann, range(1000000000000000)";
    const endless = queries.execute({ ...access("ann", leaving.signal), query, parameters: [] });
    await rowsOf("bob", "select 1").catch(() => leaving.abort(new Error("left")));
    await assert.rejects(endless, { message: "left" });
    const own = () => children().filter((pid) => !others.has(pid));
    await rowsOf("ann", "select 1");
    const [pid] = own();
    await assert.rejects(rowsOf("bob", "from ann"));
    await assert.rejects(rowsOf("bob", "selec"));
    assert.deepEqual(own(), [pid]);
    process.kill(Number(pid), "SIGKILL");
    assert.deepEqual(await rowsOf("bob", "select 2"), ["[2]"]);
    assert.equal(own().length, 1);
    await queries.close();
    return assert.deepEqual(own(), []);
  });
});

/** SQL on a real node: under a writer, at its limits, and with users. */
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { Etcd3 } from "etcd3";
import { after, before, describe, it } from "mocha";
import { connectData } from "../../../../sdk/src/library/data.ts";
import { aHome, removeHome, startLocalNetwork } from "../../e2e/a-local-network.ts";

const wallet = fileURLToPath(new URL("../../../../wallet-cli/bin/pyralog.js", import.meta.url));
const limits = ["sql.timeout=8s", "sql.max_memory_mib=400"];
const report = `
  select c.name, count(*), sum(o.total * 100)::hugeint, sum(o.serial)
  from records('/orders/') o join records('/customers/') c on c.id = o.customer
  group by 1 order by 1`;

function anOrder(count) {
  const total = `${count % 89}.${String(count % 100).padStart(2, "0")}`;
  const json = `{"customer":${count % 5},"total":${total},"serial":${2n ** 62n + BigInt(count)}}`;
  return count % 11 === 0 ? "not JSON" : json;
}

describe("SQL on a node", () => {
  const home = aHome();
  let network;
  let node;
  let etcd;
  let data;
  let writes = 0;

  before(async () => {
    network = await startLocalNetwork({ home, clusters: 1 });
    assert.equal(network.pyralogd(0, "config", "set", ...limits).status, 0);
    assert.equal(network.testnet("restart", "c0n0").status, 0);
    [node] = network.ready.clusters[0].nodes;
    etcd = new Etcd3({ hosts: node.etcd });
    while (data === undefined) {
      data = await connectData({ endpoints: [node.etcd] }).catch(() => sleep(100));
    }
    await Promise.all(Array.from({ length: 300 }, write));
  });

  after(async () => {
    data?.close();
    etcd?.close();
    await network?.stop();
    removeHome(home);
  });

  async function write() {
    const count = writes++;
    await data.put(`/orders/${count % 400}`, anOrder(count));
    await data.put(
      `/customers/${count % 5}`,
      JSON.stringify({ id: count % 5, name: `n${count % 7}` }),
    );
    if (count % 3 === 0) await data.delete(`/orders/${(count * 7) % 400}`);
  }

  async function underWriter(work) {
    const state = { isDone: false };
    const done = work.finally(() => (state.isDone = true));
    const writer = async () => {
      while (!state.isDone) await write().then(() => sleep(20));
    };
    return (await Promise.all([done, writer()]))[0];
  }

  async function reportInJavaScript(revision) {
    const read = async (prefix) =>
      Object.values(await etcd.getAll().prefix(prefix).revision(String(revision)).strings())
        .filter((text) => text !== "not JSON")
        .map((text) => JSON.parse(text.replaceAll(/:([\d.]+)/g, ':"$1"')));
    const names = new Map((await read("/customers/")).map(({ id, name }) => [id, name]));
    const groups = Map.groupBy(await read("/orders/"), ({ customer }) => names.get(customer));
    return [...groups.keys()]
      .toSorted((a, b) => a.localeCompare(b))
      .map((name) => {
        const sum = (term) =>
          groups.get(name).reduce((total, one) => total + BigInt(term(one)), 0n);
        const cents = sum(({ total }) => total.replace(".", ""));
        return [name, sum(() => 1), cents, sum(({ serial }) => serial)];
      });
  }

  async function height() {
    const { result } = await (await fetch(`${node.rpc}/status`)).json();
    return Number(result.sync_info.latest_block_height);
  }

  const command = (...args) =>
    promisify(execFile)(process.execPath, [wallet, ...args, "--endpoint", node.etcd]);
  const pyralog = (...args) => command("sql", ...args);

  it("equals plain JavaScript over the same revision, under a running writer", async () => {
    const first = await underWriter(data.sql(report));
    const second = await underWriter(data.sql(report));
    assert.ok(second.revisions.root > first.revisions.root);
    for (const { rows, revisions } of [first, second]) {
      assert.deepEqual(rows, await reportInJavaScript(revisions.root));
    }
    const revision = String(first.revisions.root);
    const past = JSON.parse((await pyralog(report, "--rev", revision, "--json")).stdout);
    assert.deepEqual(past.revisions, { root: revision });
    assert.deepEqual(
      past.unreadable.map(({ prefix }) => prefix),
      ["/orders/"],
    );
    assert.match(past.warnings.join(), /are not JSON objects/);
    assert.deepEqual(
      past.rows,
      first.rows.map((row) => row.map(String)),
    );
    const { stdout } = await pyralog("select '=1+1' as text, 0.10 as n", "--format", "csv");
    assert.equal(stdout, "text,n\n'=1+1,0.10\n");
  });

  it("takes parameters from the library, the command and JSON, and finds them in an index", async () => {
    await data.tables.create("orders", {
      prefix: "/orders/",
      columns: "customer integer, total decimal(18,2)",
    });
    await data.tables.createIndex("orders", "total");
    await data.put("/orders/x", '{"customer":7,"total":1000.1}');
    const query = "select key from orders where total = $1";
    const { rows } = await data.sql(`explain ${query}`, { parameters: [1000.1] });
    assert.deepEqual(rows, [["orders", "index on total", 1n, "total"]]);
    const values = ["it's", 2n ** 70n, true, null, new Date(0), [1, 2.5]];
    const echo = await data.sql("select $1, $2, $3, $4, $5, $6", { parameters: values });
    assert.deepEqual(echo.rows, [
      [...values.slice(0, 4), "1970-01-01 00:00:00+00", ["1.0", "2.5"]],
    ]);
    await assert.rejects(data.sql(query, { parameters: [{}] }), { code: "USAGE" });
    const { stdout } = await pyralog(query, "--param", "1000.10", "--format", "csv");
    assert.equal(stdout, "key\n/orders/x\n");
    const parameters = [{ value: "1000.1" }, { is_null: true }, { value: "7", type: "bigint" }];
    const body = JSON.stringify({ query: `${query} and $2 is null and customer = $3`, parameters });
    const posted = await fetch(new URL("/v3/sql/query", `http://${node.etcd}`), {
      method: "POST",
      body,
    });
    assert.deepEqual((await posted.json()).rows, ['["/orders/x"]']);
    await data.delete("/orders/x");
  });

  it("infers a table's columns, and with --dry-run only proposes them", async () => {
    const create = ["table", "create", "inferred", "/orders/", "--infer"];
    const { stdout, stderr } = await command(...create, "--dry-run");
    const columns =
      "customer bigint not null, total decimal(18,2) not null, serial bigint not null";
    assert.ok(stdout.includes(columns), stdout);
    assert.match(stderr, /values are not JSON objects/);
    await command(...create);
    const sum = "select sum(total), max(serial) from";
    const { rows } = await data.sql(`${sum} inferred`);
    assert.deepEqual(rows, (await data.sql(`${sum} records('/orders/')`)).rows);
  });

  it("ends a query that exhausts memory or time, while blocks and puts go on", async () => {
    const [heightBefore, writesBefore] = [await height(), writes];
    const hungry = data.sql("select len(range(300000000))");
    await assert.rejects(underWriter(hungry), { code: "SQL_MEMORY", message: /400 MiB/ });
    const endless = data.sql("select max(hash(range)) from range(1000000000000000)");
    await assert.rejects(underWriter(endless), { code: "SQL_TIMEOUT", message: /after 8 s/ });
    assert.ok((await height()) > heightBefore + 1);
    assert.ok(writes > writesBefore + 2);
  });

  it("lets a user query only what they may read, in the explorer too", async () => {
    const role = await etcd.role("sales").create();
    await role.grant({ permission: "Read", range: etcd.range({ prefix: "/orders/" }) });
    await (await etcd.user("sam").create("secret")).addRole("sales");
    await (await etcd.user("root").create("secret")).addRole("root");
    await etcd.auth.authEnable();
    await assert.rejects(data.sql("select 1"), { message: /user name is empty/ });
    const user = { name: "sam", password: "secret" };
    const sam = await connectData({ endpoints: [node.etcd], user });
    try {
      assert.deepEqual((await sam.sql("select count(*) > 0 from records('/orders/')")).rows, [
        [true],
      ]);
      await assert.rejects(sam.sql(report), { message: /permission denied/ });
      await assert.rejects(sam.sql("from records('/orders')"), { message: /permission denied/ });
    } finally {
      sam.close();
    }
    const post = async (route, { body, ...more }) => {
      const headers = { "content-type": "application/json", origin: node.explorer, ...more };
      const init = { method: "POST", headers, body: JSON.stringify(body) };
      return (await fetch(`${node.explorer}/api/data/${route}`, init)).json();
    };
    const { token: authorization } = await post("auth/authenticate", { body: user });
    const ask = (query) => post("sql/query", { body: { query }, authorization });
    assert.deepEqual((await ask("select count(*) > 0 from records('/orders/')")).rows, ["[true]"]);
    assert.match((await ask(report)).message, /permission denied/);
  });
});

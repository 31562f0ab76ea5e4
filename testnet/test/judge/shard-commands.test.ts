/** Three shards, used through `etcdctl`, `pyralog`, the library and the explorer at any node. */
import assert from "node:assert/strict";
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { bytesFromText } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { DataNode, shardMethods } from "@pyralog/sdk/data";
import { findEtcd } from "#processes";
import { connectActors } from "../../../sdk/src/library/actors.ts";
import { connectData } from "../../../sdk/src/library/data.ts";
import { aHome, removeHome, startLocalNetwork } from "../e2e/a-local-network.ts";
import { portOf } from "../e2e/port-of.ts";

const programs = findEtcd();
const missing =
  programs === undefined ? " (skipped: no etcd 3.6; run testnet/tools/install-programs.sh)" : "";

const daemon = new URL("../../../node/bin/pyralogd.js", import.meta.url).pathname;
const pyralogd = (...args) => promisify(execFile)(process.execPath, [daemon, ...args]);

/** Resolves with the response's status and body. */
async function post(url, { token = "", ...body }) {
  const headers = {
    "content-type": "application/json",
    ...(token === "" ? {} : { authorization: token }),
  };
  // The explorer's page names its own origin.
  if (url instanceof URL) headers.origin = url.origin;
  const response = await fetch(url, { method: "POST", headers, body: JSON.stringify(body) });
  return { status: response.status, ...(await response.json()) };
}

const textOf = (list) => list.map((key) => `${JSON.stringify({ key, value: key })}\n`).join("");

describe(`three shards as one key space${missing}`, () => {
  const home = aHome();
  const children = [];
  let network, endpoints, root;

  const argsAt = (at, line) => [
    `--endpoints=${endpoints[at]}`,
    "--command-timeout=30s",
    ...line.split(" "),
  ];
  const etcdctl = async (at, line) =>
    (await promisify(execFile)(programs.etcdctl, argsAt(at, line), { maxBuffer: 1 << 26 })).stdout;
  const signedIn = (at, line) => etcdctl(at, `--user=root:other ${line}`);
  const keysOf = async (at, prefix) =>
    JSON.parse(await etcdctl(at, `get ${prefix} --prefix -w json`)).kvs ?? [];

  function move(prefix, shard) {
    const request = { ...etcd.shardRequestWire.empty(), prefix: bytesFromText(prefix), shard };
    return root.call({ ...shardMethods.move, answerMsMax: 120_000 }, request);
  }

  /** `lines` grows while it runs. */
  function start(at, line) {
    const child = spawn(programs.etcdctl, argsAt(at, line), {
      stdio: ["ignore", "pipe", "inherit"],
    });
    children.push(child);
    const lines = [];
    const reader = createInterface({ input: child.stdout }).on("line", (text) => lines.push(text));
    return { child, lines, said: once(reader, "line") };
  }

  before(async function () {
    if (programs === undefined) {
      assert.notEqual(process.env["CI"], "true", "etcd 3.6 must be there under CI=true");
      this.skip();
    }
    network = await startLocalNetwork({
      home,
      clusters: 1,
      args: ["--mode=federated", "--shards=3"],
    });
    endpoints = [...network.ready.clusters, ...network.ready.shards].map(
      ({ nodes }) => nodes[0].etcd,
    );
    root = new DataNode(endpoints[0]);
    await move("/r/1", "s1");
    await move("/r/2", "s2");
  });

  after(async () => {
    for (const child of children) child.kill("SIGKILL");
    root?.close();
    await network?.stop();
    removeHome(home);
  });

  for (const [command, name] of [
    ["lock", "/lock"],
    ["elect", "/elect"],
  ]) {
    it(`pass etcdctl ${command} on between nodes, with a boundary between the waiters`, async () => {
      const line = command === "lock" ? `lock ${name}` : `elect ${name} value`;
      const first = start(1, line);
      await first.said;
      await move(first.lines[0], "s2");
      const second = start(2, line);
      while ((await keysOf(0, `${name}/`)).length < 2) await sleep(50);
      assert.deepEqual(second.lines, []);
      first.child.kill("SIGINT");
      await second.said;
      second.child.kill("SIGINT");
      while ((await keysOf(1, `${name}/`)).length > 0) await sleep(50);
    });
  }

  it("import at one node during a move, each record once, and export at another", async () => {
    const keys = Array.from(
      { length: 6000 },
      (_, at) => `/r/${String(at).split("").toReversed().join("")}`,
    );
    const [file, copy] = [join(home, "in.jsonl"), join(home, "out.jsonl")];
    writeFileSync(file, textOf(keys));
    const program = new URL("../../../wallet-cli/bin/pyralog.js", import.meta.url).pathname;
    const data = (at, args) =>
      promisify(execFile)(process.execPath, [
        program,
        "data",
        ...args,
        "--endpoint",
        endpoints[at],
      ]);
    const importing = { isOver: false };
    const imported = data(2, ["import", file]).finally(() => (importing.isOver = true));
    const moving = async () => {
      for (let turn = 0; !importing.isOver; turn++)
        await move("/r/3", turn % 2 === 0 ? "s1" : "s2");
    };
    await Promise.all([imported, moving()]);
    await data(1, ["export", copy, "--prefix", "/r/"]);
    assert.equal(readFileSync(copy, "utf8"), textOf(keys.toSorted()));
    assert.deepEqual(
      new Set((await keysOf(0, "/r/3")).map(({ version }) => version)),
      new Set([1]),
    );
  });

  it("order the writes of a client that routes directly", async () => {
    const data = await connectData({ endpoints: [endpoints[0]] });
    const shards = "1111202221".split("");
    try {
      assert.equal(data.endpointOf("/r/2"), `http://${endpoints[2]}`);
      for (const [at, shard] of shards.entries()) await data.put(`/r/${shard}-${at}`, String(at));
    } finally {
      data.close();
    }
    const kvs = (await Promise.all(["0", "1", "2"].map((one) => keysOf(0, `/r/${one}-`)))).flat();
    const values = kvs
      .toSorted((a, b) => a.mod_revision - b.mod_revision)
      .map(({ value }) => atob(value));
    assert.deepEqual(values.map(Number), [...shards.keys()]);
  });

  it("run actors at any node while parts of their prefix move", async () => {
    const [hosting, calling] = await Promise.all(
      endpoints.slice(1).map((one) => connectActors({ endpoints: [one] })),
    );
    try {
      await hosting.run({
        list: { initial: [], on: { add: ({ state }, item) => state.push(item) } },
      });
      const actor = calling.get("list", "one");
      let count = 0;
      for (const [prefix, shard] of [
        ["/actors/state/", "s1"],
        ["/actors/mail/", "s2"],
        ["/actors/", "s1"],
      ]) {
        const moving = { isOver: false };
        const moved = move(prefix, shard).finally(() => (moving.isOver = true));
        do assert.equal(await actor.call("add", { payload: count }), ++count);
        while (!moving.isOver);
        await moved;
      }
      assert.deepEqual(
        await actor.state(),
        Array.from({ length: count }, (_, at) => at),
      );
    } finally {
      await Promise.all([hosting.close(), calling.close()]);
    }
  });

  it("take users from any node, and a token at all, as the explorer's Data page does", async () => {
    const stored = await keysOf(0, "/r/");
    for (const line of ["user add root:secret", "user grant-role root root", "auth enable"])
      await etcdctl(1, line);
    const login = { name: "root", password: "secret" };
    const { token } = await post(`http://${endpoints[2]}/v3/auth/authenticate`, login);
    const { explorer } = network.ready.clusters[0].nodes[0];
    const urls = endpoints
      .map((one) => `http://${one}/v3/kv/range`)
      .concat(new URL("api/data/kv/range", explorer));
    const page = (url) => post(url, { token, key: btoa("/r/"), range_end: btoa("/r0"), limit: 25 });
    for (const url of urls) {
      const { kvs, count, message } = await page(url);
      assert.deepEqual([kvs?.length, count], [25, String(stored.length)], message);
    }
    const shards = (route, as) =>
      post(new URL(`api/data/shards/${route}`, explorer), { token: as });
    const { map, loads } = await shards("list", token);
    const reached = loads.filter((load) => load.is_reachable).map(({ shard }) => shard);
    assert.deepEqual(new Set(reached), new Set(map.shards.map(({ id }) => id)));
    assert.deepEqual((await shards("map", token)).map.shards, map.shards);
    assert.notEqual((await shards("map", "")).status, 200);
    assert.equal((await shards("remove", token)).status, 404);
    const changed = { token, name: "root", password: "other" };
    assert.equal((await post(`http://${endpoints[1]}/v3/auth/user/changepw`, changed)).status, 200);
    for (const url of urls) assert.equal((await page(url)).status, 401);
  });

  it("are restored as one cluster from a snapshot, and from the root's backup", async () => {
    const read = async (at, revision = 0) =>
      JSON.parse(await signedIn(at, `get /r/ --prefix -w json --rev=${revision}`));
    const past = await read(0);
    const lease = (await signedIn(1, "lease grant 3600")).split(" ")[1];
    const leased = ["/r/0", "/r/1", "/r/2"];
    for (const key of leased) await signedIn(2, `put ${key} leased --lease=${lease}`);
    const { kvs } = await read(0);
    const [snapshot, archive, password, copy] = ["all.db", "all.tar", "password", "copy"].map(
      (name) => join(home, name),
    );
    writeFileSync(password, "other", { mode: 0o600 });
    await signedIn(2, `snapshot save ${snapshot}`);
    const [{ home: rootHome }] = network.ready.clusters[0].nodes;
    const source = [`--home=${rootHome}`, `--endpoint=${endpoints[0]}`];
    await pyralogd("backup", archive, ...source, "--user=root", `--password-file=${password}`);
    await network.stop();
    network = undefined;

    const at = endpoints.push(`127.0.0.1:${portOf(0)}`) - 1;
    const listeners = ["cluster.laddr", "cluster.peer_laddr", "federation.laddr"]
      .map((name, offset) => `--${name}=tcp://127.0.0.1:${portOf(offset)}`)
      .concat("--instrumentation.prometheus=false", "--sql.postgres_laddr=", "--explorer.laddr=");
    for (const restore of [
      ["restore", archive, "--all-shards"],
      ["cluster", "restore", snapshot, "--replace"],
    ]) {
      await pyralogd(...restore, `--home=${copy}`);
      const flags = [`--home=${copy}`, ...listeners];
      const node = spawn(process.execPath, [daemon, "start", ...flags], { stdio: "ignore" });
      children.push(node);
      const ready = () => fetch(`http://${endpoints[at]}/readyz`).catch(() => undefined);
      while ((await ready())?.ok !== true) {
        assert.equal(node.exitCode, null);
        await sleep(50);
      }
      assert.deepEqual((await read(at)).kvs, kvs);
      assert.deepEqual((await read(at, past.header.revision)).kvs, past.kvs);
      await signedIn(at, `lease revoke ${lease}`);
      assert.equal((await read(at)).count, kvs.length - leased.length);
      node.kill();
      await once(node, "exit");
    }
  });
});

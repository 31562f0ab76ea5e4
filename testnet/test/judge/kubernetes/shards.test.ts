/** A kube-apiserver whose etcd is three shards, between which its keys move. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { json } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { after, before, describe, it } from "mocha";
import { Session } from "#processes";
import { portOf } from "../../e2e/port-of.ts";
import { ApiServer, namespace } from "./api-server.ts";
import { eventually, needs, root, run } from "./programs.ts";

/** The API server serves ConfigMaps from its cache, and reads and watches Secrets in etcd. */
const resources = ["configmaps", "secrets"];
const names = ["a", "h", "p", "x"];
const keyOf = (resource, name = "") => `/registry/${resource}/${namespace}/${name}`;
const pathOf = (resource) => `/api/v1/namespaces/${namespace}/${resource}`;
const versionOf = ({ metadata }) => `${metadata.name}@${metadata.resourceVersion}`;

let directory, session, api, endpoint;

async function shard(...args) {
  const program = [process.execPath, `${root}wallet-cli/bin/pyralog.js`, "shard", ...args];
  const flags = ["--endpoint", endpoint, "--json", "--yes"];
  return JSON.parse(await run([...program, ...flags], { env: { HOME: directory } }));
}

async function call(path, options = {}) {
  const response = await api.request(path, options);
  const body = await json(response);
  assert.ok(response.statusCode < 300 || response.statusCode === 410, JSON.stringify(body));
  return body;
}

/** Reads one object a page, so that the pages come from several shards at one revision. */
async function list(resource) {
  const items = [];
  for (let token = ""; ;) {
    const page = await call(`${pathOf(resource)}?limit=1&continue=${token}`);
    // A compaction has overtaken the pages.
    if (page.reason === "Expired") return list(resource);
    items.push(...page.items);
    token = page.metadata.continue;
    if (token === undefined) return { items, resourceVersion: page.metadata.resourceVersion };
  }
}

/** One watch that is never opened again. The list of its events grows. */
async function watch(resource, resourceVersion) {
  const path = `${pathOf(resource)}?watch=1&resourceVersion=${resourceVersion}`;
  const [events, response] = [[], await api.request(path)];
  createInterface({ input: response })
    .on("error", () => undefined)
    .on("line", (line) => events.push(JSON.parse(line)));
  return events;
}

/** Creates, patches and deletes each object in turn. Resolves with the events that it caused. */
async function change(resource, isOver) {
  const [caused, existing] = [[], new Map()];
  for (let turn = 0; isOver() === false; turn++) {
    const name = names[turn % names.length];
    const path = `${pathOf(resource)}/${name}`;
    const labels = { turn: String(turn) };
    if (!existing.has(name)) {
      const body = { metadata: { name, labels } };
      existing.set(name, await call(pathOf(resource), { method: "POST", body }));
      caused.push(`ADDED ${versionOf(existing.get(name))}`);
    } else if (turn % 7 === 0) {
      await call(path, { method: "DELETE" });
      existing.delete(name);
      caused.push(`DELETED ${name}`);
    } else {
      // The patch fails if a move has changed the object's revision.
      const { resourceVersion } = existing.get(name).metadata;
      const body = { metadata: { labels, resourceVersion } };
      existing.set(name, await call(path, { method: "PATCH", body }));
      caused.push(`MODIFIED ${versionOf(existing.get(name))}`);
    }
    const { items } = await list(resource);
    assert.deepEqual(items.map(versionOf), [...existing.values()].map(versionOf).toSorted());
    await sleep(50);
  }
  return caused;
}

async function moveAround() {
  await shard("move", keyOf("configmaps", "g"), "s2", "--end", keyOf("secrets", "m"));
  await shard("move", "/registry/", "s1");
  const { moves } = await shard("balance", "--split");
  assert.ok(moves.length > 0);
  await shard("move", keyOf("secrets", "p"), "s2", "--from-key");
  await shard("move", keyOf("configmaps"), "s2");
  await shard("remove", "s2", "--drain");
}

describe("a kube-apiserver on three shards", () => {
  before(async function () {
    needs(this, "kubectl", "kube-apiserver");
    directory = mkdtempSync(join(tmpdir(), "pyralog-kubernetes-"));
    const shape = { mode: "federated", clusters: 1, shards: 3, basePort: portOf(10) };
    session = await Session.start({ ...shape, home: join(directory, "shards"), exited() {} });
    await session.ready();
    const { clusters, shards } = session.network();
    const addresses = [...clusters, ...shards].map(({ nodes }) => nodes[0].etcd);
    [endpoint] = addresses;
    await shard("move", keyOf("configmaps", "g"), "s1", "--end", keyOf("secrets", "m"));
    await shard("move", keyOf("configmaps", "o"), "s2", "--end", keyOf("secrets", "g"));
    api = new ApiServer(directory);
    // Its client spreads requests over the nodes that it is given. The third shard is removed.
    const servers = addresses.slice(0, 2).map((address) => `http://${address}`);
    await api.serve({ etcd: servers.join(), flags: ["--watch-cache-sizes=secrets#0"] });
    await api.kubectl(["create", "namespace", namespace]);
  });

  after(async () => {
    await api?.stop();
    await session?.stop();
    if (directory !== undefined) rmSync(directory, { recursive: true });
  });

  it("lists, watches, patches and deletes while its ranges move, and misses no event", async () => {
    const watches = await Promise.all(
      resources.map(async (resource) => watch(resource, (await list(resource)).resourceVersion)),
    );
    let isOver = false;
    const moved = moveAround().finally(() => (isOver = true));
    const changes = resources.map((resource) => change(resource, () => isOver));
    const [caused] = await Promise.all([Promise.all(changes), moved]);
    for (const [at, events] of watches.entries()) {
      await eventually(() => assert.ok(events.length >= caused[at].length));
      const heard = events.map(({ type, object }) =>
        [type, type === "DELETED" ? object.metadata.name : versionOf(object)].join(" "),
      );
      assert.deepEqual(heard, caused[at]);
    }
    assert.equal((await shard("list")).shards.length, 2);
  });
});

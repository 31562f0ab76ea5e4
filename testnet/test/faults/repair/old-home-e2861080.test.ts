/** The home that e2861080 wrote: everything in it is still there, and usable past the upgrade. */
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { after, before, describe, it } from "mocha";
import { createRpc } from "@pyralog/sdk/client";
import { removeHome, startLocalNetwork, type LocalNetwork } from "../../e2e/a-local-network.ts";
import {
  aReleasedHome,
  assertSyncsFromGenesis,
  blockHash,
  plannedHeight,
  reach,
} from "../released-home.ts";

const encoded = (text: string): string => Buffer.from(text).toString("base64");

describe("the home that e2861080 wrote", function () {
  this.timeout(900_000);
  let network: LocalNetwork;
  let home = "";

  before(async () => {
    home = aReleasedHome("e2861080");
    network = await startLocalNetwork({ home, clusters: 2 });
    await reach(createRpc(network.rpc(0)), plannedHeight(network, "recovery") + 1n);
  });

  after(async () => {
    await network.stop();
    removeHome(home);
  });

  async function get(key: string, { cluster = 0, revision = 0 } = {}) {
    const url = `http://${network.ready.clusters[cluster]?.nodes[0]?.etcd}/v3/kv/range`;
    const body = JSON.stringify({ key: encoded(key), revision });
    let answer = await fetch(url, { method: "POST", body });
    // UNAVAILABLE, until the root has found its shard.
    for (
      const end = performance.now() + 120_000;
      answer.status === 503 && performance.now() < end;
    ) {
      await sleep(200);
      answer = await fetch(url, { method: "POST", body });
    }
    assert.ok(answer.ok, await answer.clone().text());
    const [found] = (await answer.json()).kvs ?? [];
    if (found === undefined) return undefined;
    return { ...found, value: Buffer.from(found.value, "base64").toString() };
  }

  function wallet(...args: readonly string[]): string {
    const { status, stdout, stderr } = network.pyralog(...args);
    assert.equal(status, 0, stderr);
    return stdout;
  }

  it("keeps its records with their history and lease, its shard and its replicas", async () => {
    assert.equal((await get("colour")).value, "green");
    assert.equal((await get("/kept/1")).value, "backed-up");
    assert.ok(BigInt((await get("leased")).lease) !== 0n);
    assert.equal((await get("history", { revision: 10 })).value, "old");
    assert.equal((await get("history", { revision: 11 })).value, "new");
    assert.notEqual(await get("/orders/1"), undefined);
    for (const cluster of [0, 1]) {
      assert.equal((await get("/app/greeting", { cluster })).value, "hello");
      assert.equal(await get("/app/gone", { cluster }), undefined);
    }
  });

  it("makes its shards one key space, and keeps the revisions that each had", async () => {
    const order = await get("/orders/1");
    const url = `http://${network.ready.clusters[0]?.nodes[0]?.etcd}/v3/kv/range`;
    const range = { key: encoded("/kept/"), range_end: encoded("/orders0") };
    const list = (revision = 0) =>
      fetch(url, { method: "POST", body: JSON.stringify({ ...range, revision }) });
    let answer = await list();
    for (; !answer.ok; answer = await list()) {
      assert.match(await answer.text(), /upgrade all shards|unreachable|try again/);
      await sleep(200);
    }
    const { kvs } = await answer.json();
    assert.equal(kvs[0].key, encoded("/kept/1"));
    assert.deepEqual(await get("/orders/1", { revision: order.mod_revision }), order);
    assert.equal(kvs.at(-1).mod_revision, order.mod_revision);
    assert.match(await (await list(11)).text(), /compacted/);
    const query = "SELECT key FROM records('/kept/') UNION ALL SELECT key FROM records('/orders/')";
    assert.match(
      wallet("sql", query, "--revision", `root=11,s1=${order.mod_revision}`),
      /orders\/1/,
    );
  });

  it("keeps its blocks, its storage deal and its rollup balances", async () => {
    const hash = "CA88097CB6E62C5E8AE4AC7A1272C4C9916588A0D55A2D3DC07452B94D9E2000";
    assert.equal(await blockHash(createRpc(network.rpc(0)), 40n), hash);
    assert.match(wallet("storage", "status", "1"), /completed/);
    assert.match(wallet("rollup", "balance", "--from", "alice"), /\b7 PYR/);
    assert.match(wallet("rollup", "balance", "--from", "bob"), /\b3 PYR/);
  });

  it("is synced from height 1, through the upgrade, by a new node", async () => {
    await assertSyncsFromGenesis(network);
  });
});

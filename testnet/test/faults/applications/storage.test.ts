/** Storage deals by the wallet alone, on real processes. */
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { after, before, describe, it } from "mocha";
import { Etcd3 } from "etcd3";
import { dealStatusName, storageWires } from "@pyralog/chain/modules";
import { createRpc, queryApp } from "@pyralog/sdk/client";
import { connect } from "../../../../sdk/src/library/client.ts";
import { accountFromPhrase } from "../../../../sdk/src/library/keys.ts";
import { aHome, removeHome, startLocalNetwork } from "../../e2e/a-local-network.ts";

const done = ({ status, stdout, stderr }) => {
  assert.equal(status, 0, stderr);
  return JSON.parse(stdout);
};

describe("a backup with two providers", function () {
  this.timeout(400_000);
  const records = Array.from({ length: 300 }, (_, at) => [
    `/orders/${at}`,
    `sum ${at} `.repeat(40),
  ]);
  let network;
  let clients = [];

  const endpoint = (cluster) => network.ready.clusters[cluster].nodes[0].etcd;
  const storage = (...args) => network.pyralog("storage", ...args, "--yes", "--json");
  const orders = () => clients[0].getAll().prefix("/orders/").strings();

  async function until(id, isReached) {
    const query = { path: "/pyralog.storage.v1.Query/Deal", method: storageWires.queryWires.Deal };
    for (; ; await sleep(200)) {
      const { deal } = await queryApp(createRpc(network.rpc(0)), { ...query, request: { id } });
      if (isReached(deal) === true) return;
      assert.ok(deal.status < storageWires.dealStatus.completed, dealStatusName(deal));
    }
  }

  before(async () => {
    network = await startLocalNetwork({ home: aHome(), clusters: 3 });
    clients = [0, 1, 2].map((cluster) => new Etcd3({ hosts: `http://${endpoint(cluster)}` }));
    const file = join(network.home, "orders.jsonl");
    writeFileSync(file, records.map(([key, value]) => JSON.stringify({ key, value })).join("\n"));
    done(network.pyralog("data", "import", file, "--json"));
  });

  after(async () => {
    for (const client of clients) client.close();
    await network.stop();
    removeHome(network.home);
  });

  it("leaves nothing behind of an offer that cannot be paid", async () => {
    const terms = ["--with", "c1", "--pay", "2000000pyr", "--for", "1h", "--from", "alice"];
    assert.equal(storage("deal", "/orders/", ...terms).status, 6);
    assert.equal(await clients[0].getAll().prefix("/pyralog-storage/").count(), 0);
  });

  it("locks no collateral for a replica that does not match its root", async () => {
    const terms = ["--pay", "100pyr", "--for", "1000s", "--from", "alice"];
    done(storage("deal", "/orders/", "--with", "c1", "--every", "1s", ...terms));
    const keys = await clients[0].getAll().prefix("/pyralog-storage/offers/").keys();
    const segment = await clients[0].get(keys[3]).buffer();
    await clients[0].put(keys[3]).value(Buffer.alloc(segment.length));
    const refused = storage("accept", "1", "--from", "op1");
    assert.deepEqual(
      [refused.status, JSON.parse(refused.stdout).error.code],
      [7, "REPLICA_INVALID"],
    );
    await clients[0].put(keys[3]).value(segment);
    done(storage("deal", "/orders/", "--with", "c2", "--every", "10s", ...terms));
  });

  it("pays a provider until it deletes a tenth, and then takes its collateral", async () => {
    const { prefix } = done(storage("accept", "1", "--from", "op1"));
    done(storage("accept", "2", "--from", "op2"));
    await until(1n, ({ passed }) => passed > 0);
    const keys = await clients[1].getAll().prefix(prefix).keys();
    for (const key of keys.filter((_, at) => at % 10 === 0)) await clients[1].delete().key(key);
    await until(1n, ({ status }) => status === storageWires.dealStatus.forfeited);
    const [lost, kept] = done(storage("status", "--from", "alice")).deals;
    assert.equal(BigInt(lost.earned), BigInt(lost.passed + lost.unrevealed) * 10n ** 17n);
    assert.ok(kept.passed > 0 && kept.status !== "forfeited");
  });

  it("restores from the other provider, and changes nothing before all is verified", async () => {
    await clients[0].delete().all();
    assert.match(storage("fetch", "1", "--from", "alice").stderr, /PART_MISSING/);
    assert.match(storage("fetch", "2", "--from", "bob").stderr, /belongs to/);
    await clients[0].put("/orders/7").value("newer");
    assert.match(storage("fetch", "2", "--from", "alice").stderr, /--overwrite/);
    assert.deepEqual(await orders(), { "/orders/7": "newer" });
    assert.equal(done(storage("fetch", "2", "--overwrite", "--from", "alice")).records, 300);
    assert.deepEqual(await orders(), Object.fromEntries(records));
    assert.equal(await clients[0].getAll().prefix("/pyralog-storage/seeds/").count(), 1);
  });

  it("deletes the replica of a deal that has ended, and no other", async () => {
    assert.equal(done(storage("clean", "--from", "op2", "--endpoint", endpoint(2))).deleted, 0);
    done(storage("clean", "--from", "op1", "--endpoint", endpoint(1)));
    assert.equal(await clients[1].getAll().prefix("/pyralog-storage/").count(), 0);
  });

  it("lets a program offer, accept and restore a deal, and prove its block final", async () => {
    const keys = JSON.parse(readFileSync(join(network.home, "accounts.json"), "utf8"));
    const account = (wanted) =>
      accountFromPhrase(keys.find(({ name }) => name === wanted).mnemonic);
    const client = await connect(network.rpc(0));
    const deals = await client.storage();
    const owner = { from: await account("bob"), endpoint: endpoint(0) };
    const terms = { prefix: "/orders/29", provider: "c1", pay: 10n ** 18n, seconds: 600 };
    const { id, records: offered } = await deals.offer({ ...owner, ...terms });
    await deals.accept({
      from: await account("op1"),
      endpoint: endpoint(1),
      url: network.rpc(1),
      id,
    });
    assert.deepEqual(await deals.restore({ ...owner, id, into: "/copy/" }), {
      prefix: "/copy/",
      records: offered,
    });
    assert.deepEqual([offered, (await deals.deal(id)).status], [11, "active"]);
    assert.ok((await deals.clean(owner)) > 0);
    const { height, signersHash, trusted } = await client.finality({ wait: true });
    assert.deepEqual(
      [trusted, (await client.finality({ height, signersHash })).trusted],
      [false, true],
    );
    await assert.rejects(client.finality({ signersHash: "0".repeat(64) }), {
      code: "PROOF_FAILED",
    });
  });
});

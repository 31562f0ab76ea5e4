/** The home that 255dc5f wrote: everything in it is still there, and usable past the upgrade. */
import assert from "node:assert/strict";
import { Etcd3 } from "etcd3";
import { after, before, describe, it } from "mocha";
import { createPublicClient, http } from "viem";
import { createRpc, fetchBalances, fetchDelegations } from "@pyralog/sdk/client";
import { removeHome, startLocalNetwork, type LocalNetwork } from "../e2e/a-local-network.ts";
import {
  aReleasedHome,
  assertSyncsFromGenesis,
  blockHash,
  plannedHeight,
  reach,
} from "./released-home.ts";

const pyr = 10n ** 18n;

describe("the home that 255dc5f wrote", function () {
  this.timeout(900_000);
  let network: LocalNetwork;
  let home = "";
  let clients: readonly Etcd3[] = [];

  before(async () => {
    home = aReleasedHome("255dc5f");
    network = await startLocalNetwork({ home });
    clients = network.ready.clusters.map(
      ({ nodes: [node] }) => new Etcd3({ hosts: `http://${node?.etcd}` }),
    );
    await reach(createRpc(network.rpc(0)), plannedHeight(network, "recovery") + 1n);
  });

  after(async () => {
    for (const client of clients) client.close();
    await network.stop();
    removeHome(home);
  });

  const data = (cluster: number): Etcd3 => clients[cluster] ?? assert.fail(`no cluster ${cluster}`);
  const addressOf = (name: string): string =>
    network.ready.accounts.find((one) => one.name === name)?.address ?? assert.fail(`no ${name}`);

  function wallet(...args: readonly string[]): string {
    const { status, stdout, stderr } = network.pyralog(...args, "--yes", "--json");
    assert.equal(status, 0, stderr);
    return stdout;
  }

  const shielded = (name: string): bigint =>
    BigInt(JSON.parse(wallet("shield", "balance", "--from", name)).balances[0].amount);

  it("keeps its records, its partitions and its lease", async () => {
    assert.deepEqual(await data(0).getAll().strings(), { "/stock/7": "sold", colour: "blue" });
    assert.deepEqual(await data(1).getAll().strings(), { "/order/7": "paid" });
    assert.deepEqual(await data(2).getAll().strings(), { apple: "1", leased: "3", zebra: "2" });
    const endpoint = `--endpoint=${network.ready.clusters[2]?.nodes[0]?.etcd}`;
    const { stdout, stderr } = network.pyralogd(2, "cluster", "partition", "list", endpoint);
    assert.match(stdout + stderr, /^0 .* before "m".*\n1 +from "m"/);
    const { kvs } = await data(2).get("leased").exec();
    const lease = await data(2).leaseClient.leaseTimeToLive({
      ID: kvs[0]?.lease ?? "0",
      keys: true,
    });
    assert.ok(Number(lease.TTL) > 0);
    assert.deepEqual(lease.keys.map(String), ["leased"]);
  });

  it("keeps its blocks, balances, stake, proposal and cross-cluster transaction", async () => {
    const rpc = createRpc(network.rpc(0));
    const hash = "96E55A01A852439D242B5A0B7C1E649E85F79164690FE12FB4AD2859BECF3EFA";
    assert.equal(await blockHash(rpc, 101n), hash);
    const balances = await fetchBalances(rpc, addressOf("carol"));
    assert.deepEqual(balances, [{ denom: "apyr", amount: 1_000_005n * pyr }]);
    const delegations = await fetchDelegations(rpc, addressOf("alice"));
    assert.deepEqual(
      delegations.map(({ amount }) => amount),
      [1000n * pyr],
    );
    assert.equal(JSON.parse(wallet("gov", "show", "1")).status, "passed");
    assert.equal(JSON.parse(wallet("data", "outcome", "1")).outcome, "committed");
  });

  it("runs its contract", async () => {
    const transport = http(network.ready.clusters[0]?.nodes[0]?.ethereum);
    const to = "0xC18c060eF10A6CE9ef5367F88a35B6E2701aD65A";
    const result = await createPublicClient({ transport }).call({ to });
    assert.equal(BigInt(result.data ?? "none"), 42n);
  });

  it("is synced from height 1, through the upgrade, by a new node", async () => {
    await assertSyncsFromGenesis(network);
  });

  it("lets both owners spend their shielded notes", async () => {
    assert.deepEqual([shielded("alice"), shielded("bob")], [(6997n * pyr) / 1000n, 3n * pyr]);
    for (const from of ["alice", "bob"]) {
      wallet("shield", "withdraw", "1pyr", "--to", "carol", "--from", from);
    }
    const balances = await fetchBalances(createRpc(network.rpc(0)), addressOf("carol"));
    assert.deepEqual(balances, [{ denom: "apyr", amount: 1_000_007n * pyr }]);
  });
});

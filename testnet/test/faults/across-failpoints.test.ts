/** Nodes of two clusters that die at each step of transactions across both, and start again. */
// Long form only. Its short form: across-kills.test.ts, and the cross-cluster simulator.
import assert from "node:assert/strict";
import { after, before, describe, it } from "mocha";
import { bytesFromText, textFromBytes } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { dataMethods, DataNode, grantMethods } from "@pyralog/sdk/data";
import { fetchAcross, fetchBalances } from "@pyralog/sdk/client";
import { addressFromText } from "@pyralog/sdk/text";
import { acrossFailpoints } from "@pyralog/testnet/failpoints";
import { dieAt, Fleet, tinyCache } from "@pyralog/testnet/scenarios";
import { Buyer } from "../../bench/across/buyer.ts";
import { aHome, removeHome } from "../e2e/a-local-network.ts";
import { portOf } from "../e2e/port-of.ts";
import { sized } from "../../../chain/test/sized.ts";

const basePort = portOf(0);
const settings = { "consensus.timeout_commit": "100ms", "consensus.timeout_propose": "1s" };
const price = 5n;
const committed = 1;
/** Between a write and its sync nothing happens: that moment is named once. */
const moments = acrossFailpoints
  .filter((name) => !name.endsWith("-write/after"))
  .filter((_, index) => index % sized({ short: 3, long: 1 }) === 0);

/** Its value, and how often it was written. */
async function shown(node: DataNode, key: string): Promise<string> {
  const request = { ...etcd.rangeRequestWire.empty(), key: bytesFromText(key) };
  const { kvs } = await node.call(dataMethods.range, request);
  return kvs.map(({ value, version }) => `${textFromBytes(value)} ${version}`).join();
}

describe("two clusters of which one dies at each step of a transaction", function () {
  this.timeout(600_000);
  let home = "";
  let fleet: Fleet;

  before(async () => {
    home = aHome();
    fleet = await Fleet.create({
      home,
      clusters: 2,
      basePort,
      settings: { ...settings, ...tinyCache },
      servesData: true,
    });
    fleet.start();
    await fleet.reach(2n);
    const account = addressFromText(fleet.accounts[0]?.address ?? "", "pyr");
    const grant = { account, prefix: bytesFromText("/"), isReadOnly: false };
    for (const { data } of fleet.nodes) {
      await answered(data, (node) => node.call(grantMethods.grant, { grant }).then(() => true));
    }
  });

  after(async () => {
    await fleet.stop();
    removeHome(home);
  });

  /** Retries on a new connection, since a starting node does not respond. */
  function answered(address: string, ask: (node: DataNode) => Promise<boolean>): Promise<void> {
    return fleet.until(`the cluster at ${address} answers`, async () => {
      const node = new DataNode(address);
      const isSo = await ask(node).catch(() => false);
      node.close();
      return isSo;
    });
  }

  async function balance(): Promise<bigint> {
    const coins = await fetchBalances(fleet.node(0).rpc, fleet.accounts[1]?.address ?? "");
    return coins.find(({ denom }) => denom === fleet.denom)?.amount ?? 0n;
  }

  /** Crashes the victim in the middle of several transactions. Returns their keys in order. */
  async function dieOften(victim: number): Promise<readonly string[]> {
    const buyer = await Buyer.create({
      chainId: fleet.genesis.chainId,
      phrase: fleet.accounts[0]?.mnemonic ?? "",
      nodes: [{ rpc: fleet.node(1 - victim).rpcUrl }],
    });
    await fleet.kill([victim]);
    const failpoints = moments.filter((_, index) => index % fleet.nodes.length === victim);
    const keys = failpoints.map((failpoint) => `/${failpoint}`);
    const payments = [{ to: fleet.accounts[1]?.address ?? "", amount: price }];
    for (const [index, key] of keys.entries()) {
      await buyer.submit(await buyer.sign(["c0", "c1"], { key, payments }));
      const failpoint = failpoints[index];
      if (failpoint !== undefined) await dieAt(fleet, { victim, failpoint });
    }
    fleet.start([victim]);
    await fleet.reach((await fleet.heightMax()) + 2n);
    return keys;
  }

  it("has one outcome, everywhere and once, whichever of them it is", async () => {
    const funds = await balance();
    const keys = [...(await dieOften(0)), ...(await dieOften(1))];
    assert.equal(keys.length, moments.length);
    for (const [index, key] of keys.entries()) {
      for (const { data } of fleet.nodes) {
        await answered(data, async (node) => (await shown(node, key)) === "paid 1");
      }
      const { outcome } = await fetchAcross(fleet.node(0).rpc, BigInt(index + 1));
      assert.equal(outcome, committed, key);
    }
    assert.equal((await balance()) - funds, price * BigInt(keys.length));
  });
});

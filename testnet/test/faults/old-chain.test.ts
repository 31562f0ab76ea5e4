/**
 * A chain that the first release began goes on: stake and votes come to it at one height, and
 * whoever joins later replays it from height 1.
 */
import assert from "node:assert/strict";
import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import { readdirSync } from "node:fs";
import { after, before, describe, it } from "mocha";
import { bytesFromBase64, defined, hexFromBytes } from "@pyralog/chain/base";
import {
  createRpc,
  fetchDelegations,
  fetchValidators,
  textAt,
  type Rpc,
} from "@pyralog/sdk/client";
import {
  QuerySupplyOfRequest,
  QuerySupplyOfResponse,
} from "cosmjs-types/cosmos/bank/v1beta1/query";
import { removeHome, startLocalNetwork, type LocalNetwork } from "../e2e/a-local-network.ts";
import {
  aReleasedHome,
  assertHoldsFirstRelease,
  assertSyncsFromGenesis,
  joiningPort,
  joinNetwork,
  plannedHeight,
  reach,
} from "./released-home.ts";

const unit = 10n ** 18n;
/** Seven accounts with a million each, and four validators with a hundred. */
const supplyOfGenesis = (7n * 1_000_000n + 4n * 100n) * unit;

async function supplyAt(rpc: Rpc, height: bigint): Promise<bigint> {
  const data = hexFromBytes(QuerySupplyOfRequest.encode({ denom: "apyr" }).finish());
  const path = "/cosmos.bank.v1beta1.Query/SupplyOf";
  const answer = await rpc.call("abci_query", { path, data, height: `${height}`, prove: false });
  const value = bytesFromBase64(textAt(answer, "response", "value"));
  return BigInt(QuerySupplyOfResponse.decode(value).amount?.amount ?? "none");
}

describe("a chain of the first release", function () {
  this.timeout(400_000);
  let home = "";
  let network: LocalNetwork | undefined;
  let rpc: Rpc;
  /** The first height with the new modules, as `npm start` reports it. */
  let begins = 0n;
  const joined: ChildProcess[] = [];

  before(async () => {
    home = aReleasedHome("282f229");
    network = await startLocalNetwork({ home });
    rpc = createRpc(network.rpc(0));
    begins = plannedHeight(network, "governance");
    await reach(rpc, begins + 2n);
  });

  after(async () => {
    for (const child of joined) child.kill("SIGKILL");
    await network?.stop();
    removeHome(home);
  });

  it("opens with its balances, payments and blocks, and goes on", async () => {
    await assertHoldsFirstRelease(defined(network, "it runs"));
    const names = readdirSync(`${home}/c0n0/data`, { recursive: true, encoding: "utf8" });
    assert.deepEqual(
      names.filter((name) => name.includes(".db.")),
      [],
      "the old tables are gone",
    );
  });

  it("keeps its supply past the upgrade that npm start plans, until new coins are minted", async () => {
    assert.equal(await supplyAt(rpc, begins - 1n), supplyOfGenesis);
    assert.equal(await supplyAt(rpc, begins), supplyOfGenesis);
    assert.ok((await supplyAt(rpc, begins + 2n)) > supplyOfGenesis);
  });

  it("carries the stake of genesis over: to its validators, and to who delegated it", async () => {
    const validators = await fetchValidators(rpc);
    assert.deepEqual(
      validators.map(({ tokens }) => BigInt(tokens)),
      [100n, 100n, 100n, 100n].map((power) => power * unit),
    );
    for (const { name, address } of network?.ready.accounts ?? []) {
      const amounts = (await fetchDelegations(rpc, address)).map(({ amount }) => amount);
      assert.deepEqual(amounts, name.startsWith("op") ? [100n * unit] : []);
    }
  });

  it("is replayed from height 1 by a node that copied genesis and what lies beside it", async () => {
    await assertSyncsFromGenesis(defined(network, "it runs"));
  });

  it("stops a node that did not copy it, which says what it misses", async () => {
    const port = joiningPort + 10;
    const child = await joinNetwork(defined(network, "it runs"), {
      home: `${home}/lost`,
      port,
      hasUpgrades: false,
    });
    joined.push(child);
    const log: string[] = [];
    child.stdout?.setEncoding("utf8").on("data", (text: string) => log.push(text));
    const [code] = await once(child, "close");
    assert.equal(code, 1);
    const why = `block ${begins + 1n} stands on another state than this node has; most likely the`;
    assert.ok(log.join("").includes(why), log.slice(-5).join(""));
  });
});

import assert from "node:assert/strict";
import { base64FromBytes } from "@pyralog/chain/base";
import { bankQueryWires } from "@pyralog/chain/codec";
import {
  checkAcknowledged,
  checkMoney,
  followMoney,
  supplyAtGenesis,
} from "@pyralog/testnet/scenarios";
import { ClientError, type Rpc } from "@pyralog/sdk/client";
import { describe, it } from "mocha";
import { aGenesis } from "./a-genesis.ts";
import { anRpc } from "./a-rpc.ts";

const denom = "apyr";
const gas = { gas_wanted: "1", gas_used: "1", events: [] };

function anEvent(type: string, amount: string): object {
  return { type, attributes: [{ key: "amount", value: amount, index: true }] };
}

const info = { network: "a", moniker: "a", version: "", id: "" };
const latest = {
  latest_block_height: "2",
  latest_block_time: "",
  latest_app_hash: "",
  catching_up: false,
};

/** Two blocks: each mints 5 before its transactions, one of which burns 3. */
function aBank(supply: string, owned: readonly string[]): Rpc {
  const answers: Readonly<Record<string, Uint8Array>> = {
    SupplyOf: bankQueryWires.SupplyOf.response.encode({ amount: { denom, amount: supply } }),
    DenomOwners: bankQueryWires.DenomOwners.response.encode({
      denomOwners: owned.map((amount, index) => ({
        address: String(index),
        balance: { denom, amount },
      })),
      pagination: undefined,
    }),
  };
  return anRpc({
    status: () => ({
      node_info: info,
      sync_info: latest,
      validator_info: { address: "", voting_power: "1" },
    }),
    block_results: () => ({
      finalize_block_events: [anEvent("coinbase", "5apyr"), anEvent("mint", "5")],
      txs_results: [{ events: [anEvent("burn", "7other,3apyr")] }, { events: null }],
    }),
    abci_query: ({ path }) => {
      const method = String(path).split("/").at(-1) ?? "";
      const value = base64FromBytes(answers[method] ?? assert.fail(method));
      return { response: { code: 0, value } };
    },
  });
}

describe("the money of a network", () => {
  const supply = supplyAtGenesis(aGenesis([]), denom);

  it("equals the genesis supply, plus what blocks minted, minus what they burnt", async () => {
    assert.equal(supply, 100n);
    assert.equal(supplyAtGenesis(aGenesis([]), "other"), 0n);
    await checkMoney({ name: "a", rpc: aBank("104", ["60", "44"]) }, { denom, supply });
  });

  it("fails if the bank's supply or the sum of balances differs (SUPPLY)", async () => {
    for (const rpc of [aBank("100", ["60", "40"]), aBank("104", ["60", "45"])]) {
      await assert.rejects(checkMoney({ name: "a", rpc }, { denom, supply }), { code: "SUPPLY" });
    }
  });

  it("is followed from height to height", async () => {
    const node = { name: "a", rpc: aBank("104", ["60", "44"]) };
    const followed = await followMoney(node, { denom, height: 1n, supply: 102n });
    assert.deepEqual(followed, { denom, height: 2n, supply: 104n });
    const earlier = { denom, height: 0n, supply };
    await assert.rejects(followMoney(node, earlier), { code: "SUPPLY" }, "102 after the first");
  });
});

describe("a transaction for which a height was answered", () => {
  const hash = "AB".repeat(32);
  const acknowledged = [{ hash, height: 7n, code: 0 }];

  const aNode = (height: string, code = 0): { readonly name: string; readonly rpc: Rpc } => ({
    name: "a",
    rpc: anRpc({
      tx: () => ({ hash, height, index: 0, tx: "", tx_result: { code, ...gas } }),
    }),
  });

  it("passes if it is unchanged at that height", async () => {
    await checkAcknowledged(aNode("7"), acknowledged);
  });

  it("fails if it has moved, changed or disappeared (TX_LOST)", async () => {
    const forgetful = anRpc({
      tx: () => {
        throw new ClientError({ code: "RPC_REFUSED", message: `tx (${hash}) not found` });
      },
    });
    for (const node of [aNode("8"), aNode("7", 5), { name: "a", rpc: forgetful }]) {
      await assert.rejects(checkAcknowledged(node, acknowledged), { code: "TX_LOST" });
    }
  });
});

/** The part of `pyralog gov params` about rollups and verification keys. */
import * as keyWires from "@pyralog/circuits/key-wires";
import * as rollupWires from "@pyralog/circuits/rollup-wires";
import type { Json } from "@pyralog/chain/types";
import { ClientError, queryApp, type Chain, type Rpc } from "@pyralog/sdk/client";
import { displayFromAmount } from "@pyralog/sdk/text";
import { tableFromRows } from "#render";

interface Rules {
  readonly json: Readonly<Record<string, Json>>;
  readonly tables: readonly string[];
}

/** The SDK's code for a path that no module serves. */
const unknownRequest = 6;

/** Empty on a chain that has not had the upgrade `rollup`. */
export async function fetchRollupRules(rpc: Rpc, chain: Chain): Promise<Rules> {
  try {
    const [rollup, keys] = await Promise.all([
      queryApp(rpc, {
        path: "/pyralog.rollup.v1.Query/Params",
        method: rollupWires.queryWires.Params,
        request: {},
      }),
      queryApp(rpc, {
        path: "/pyralog.proofkeys.v1.Query/Params",
        method: keyWires.queryWires.Params,
        request: {},
      }),
    ]);
    return rulesOf({ ...rollup.params, ...keys.params }, chain);
  } catch (error) {
    if (!(error instanceof ClientError) || error.facts["appCode"] !== unknownRequest) throw error;
    return { json: {}, tables: [] };
  }
}

function rulesOf(params: rollupWires.Params & keyWires.Params, chain: Chain): Rules {
  const rollup = {
    deadlineSeconds: params.deadlineSeconds.toString(),
    inclusionSeconds: params.inclusionSeconds.toString(),
    queueMax: params.queueMax.toString(),
    queueFee: params.queueFee,
    proofGas: params.proofGas.toString(),
  };
  const proofKeys = { activationSeconds: params.activationSeconds.toString() };
  const fee = { denom: chain.denominations[0]?.base ?? "apyr", amount: BigInt(params.queueFee) };
  const rows = [
    ["rollup", "deadline_seconds", rollup.deadlineSeconds],
    ["rollup", "inclusion_seconds", rollup.inclusionSeconds],
    ["rollup", "queue_max", rollup.queueMax],
    ["rollup", "queue_fee", displayFromAmount(fee, chain.denominations)],
    ["rollup", "proof_gas", rollup.proofGas],
    ["proofkeys", "activation_seconds", proofKeys.activationSeconds],
  ];
  return {
    json: { rollup, proofKeys },
    tables: [tableFromRows(["module", "parameter", "value"], rows)],
  };
}

import { acrossWires } from "@pyralog/chain/modules";
import type { Coin } from "./fetch-balances.ts";
import { queryApp } from "../query-app.ts";
import type { Rpc } from "../rpc.ts";

const path = (method: string): string => `/pyralog.across.v1.Query/${method}`;
const { queryWires } = acrossWires;

export async function fetchAcross(rpc: Rpc, id: bigint): Promise<acrossWires.TransactionMessage> {
  const method = queryWires.Transaction;
  return (await queryApp(rpc, { path: path("Transaction"), method, request: { id } })).transaction;
}

/** The fee that a sender deposits for each cluster's vote. */
export async function fetchAnswerFee(rpc: Rpc): Promise<readonly Coin[]> {
  const method = queryWires.Params;
  const { answerFee } = await queryApp(rpc, { path: path("Params"), method, request: {} });
  return answerFee.map(({ denom, amount }) => ({ denom, amount: BigInt(amount) }));
}

/** What a submission costs, and the id that it gets. */
import { fetchAnswerFee, type Coin, type FoundTx } from "#client";
import { CommandError, type CallContext } from "#context";
import type { Submission } from "./submission.ts";

/** The deposit from which the clusters' agents are refunded their fees. */
export async function feesOf(
  { rpc }: CallContext,
  { clusters }: Submission,
): Promise<readonly Coin[]> {
  const count = BigInt(clusters.length);
  return (await fetchAnswerFee(rpc)).map(({ denom, amount }) => ({
    denom,
    amount: amount * count,
  }));
}

/** The id that the chain assigned to the transaction. */
export function idIn({ events }: FoundTx): bigint {
  const told = events.find(({ type }) => type === "across_submit");
  const id = told?.attributes.find(({ key }) => key === "id")?.value;
  if (id !== undefined) return BigInt(id);
  throw new CommandError({ code: "TX_UNKNOWN", message: "the node does not tell its number" });
}

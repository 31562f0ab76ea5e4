/** Reports a cross-cluster transaction's votes as they arrive, and then its outcome. */
import { acrossWires } from "@pyralog/chain/modules";
import { ClientError, fetchAcross, type Rpc } from "#client";
import { CommandError, type CallContext } from "#context";
import { sleep } from "#platform";

export type Transaction = acrossWires.TransactionMessage;

export const { answerState, outcome } = acrossWires;
const pollMs = 300;

/** Time allowed per block, generous because a chain can be slow. */
const heightMsMax = 3_000;
const patienceMs = 30_000;

export interface Awaited {
  readonly id: bigint;
  /** Blocks until the deadline. */
  readonly heights: bigint;
  readonly names: ReadonlyMap<string, string>;
}

/** Polls until the chain has decided. @throws CommandError `NOT_FINAL` on timeout */
export async function awaitOutcome(context: CallContext, awaited: Awaited): Promise<Transaction> {
  const { id, heights, names } = awaited;
  const end = performance.now() + patienceMs + Number(heights) * heightMsMax;
  const told = new Set<string>();
  while (performance.now() < end) {
    const found = await askAgain(context.rpc, id);
    const answered = found?.clusters.filter(({ answer }) => answer !== answerState.none) ?? [];
    for (const cluster of answered) {
      if (told.has(cluster.operator)) continue;
      told.add(cluster.operator);
      context.output.say(answerText(cluster, names));
    }
    if (found !== undefined && found.outcome !== outcome.waiting) return found;
    await sleep(pollMs);
  }
  throw new CommandError({
    code: "NOT_FINAL",
    message: `it is not known yet whether all agreed; look with \`pyralog data outcome ${id}\``,
    facts: { id },
  });
}

/** The transaction is already in a block, so a failed query is simply repeated. */
async function askAgain(rpc: Rpc, id: bigint): Promise<Transaction | undefined> {
  try {
    return await fetchAcross(rpc, id);
  } catch (error) {
    if (error instanceof ClientError) return undefined;
    throw error;
  }
}

export function answerText(
  { operator, answer, reason }: acrossWires.Participant,
  names: Awaited["names"],
): string {
  const name = names.get(operator) ?? operator;
  if (answer === answerState.none) return `${name} has not answered`;
  return answer === answerState.yes ? `${name} says yes` : `${name} says no (${reason})`;
}

/** Reports a cross-cluster transaction's votes as they arrive, and then its outcome. */
import {
  answerState,
  answerText,
  outcome,
  readsIn,
  unreadableIn,
  type Awaited,
  type Reader,
  type Transaction,
} from "@pyralog/sdk/across";
import { ClientError, fetchAcross, fetchClusters } from "@pyralog/sdk/client";
import { usage } from "@pyralog/sdk/context";
import type { Result } from "@pyralog/sdk/text";
import type { Context } from "../context.ts";

/** The outcome as stable JSON and as text. */
function resultOf(found: Transaction, names: Awaited["names"]): Result {
  const told = outcomes.get(found.outcome) ?? "waiting";
  const isDecided = found.outcome !== outcome.waiting;
  const lines = found.clusters.map((cluster) => `  ${answerText(cluster, names)}`);
  const until = isDecided ? `at height ${found.decidedHeight}` : `until height ${found.deadline}`;
  return {
    json: {
      id: found.id.toString(),
      outcome: told,
      decidedHeight: isDecided ? Number(found.decidedHeight) : null,
      deadline: Number(found.deadline),
      clusters: found.clusters.map(({ operator, answer, reason }) => ({
        name: names.get(operator) ?? null,
        operator,
        answer: answers.get(answer) ?? "none",
        reason,
      })),
    },
    text: [`transaction ${found.id}: ${told} ${until}`, ...lines].join("\n"),
  };
}

/** The outcome, and the values that the reader's key decrypts. */
export function withReads(
  { output }: Context,
  {
    found,
    names,
    reader,
  }: Pick<Awaited, "names"> & { readonly found: Transaction; readonly reader: Reader },
): Result {
  const { json, text } = resultOf(found, names);
  const reads = readsIn(found, reader);
  for (const operator of unreadableIn(found, reader)) {
    output.say(`Warning: the values that ${names.get(operator)} read cannot be decrypted.`);
  }
  const lines = reads.map(({ operator, key, value }) => `${names.get(operator)} ${key} = ${value}`);
  return {
    json: { ...json, reads: reads.map((read) => ({ ...read })) },
    text: [text, ...lines].join("\n"),
  };
}

const outcomes = namesOf(outcome);
const answers = namesOf(answerState);

function namesOf(values: Readonly<Record<string, number>>): ReadonlyMap<number, string> {
  return new Map(Object.entries(values).map(([name, value]) => [value, name]));
}

export async function showOutcome(
  context: Context,
  { text, hasReads }: { readonly text: string; readonly hasReads: boolean },
): Promise<void> {
  if (!/^\d{1,19}$/.test(text)) throw usage(`"${text.slice(0, 40)}" is no transaction's number`);
  await context.chain();
  const [found, clusters] = await Promise.all([
    fetchAcross(context.rpc, BigInt(text)).catch(explainUnknown),
    fetchClusters(context.rpc),
  ]);
  const names = new Map(clusters.map(({ operator, name }) => [operator, name]));
  if (!hasReads) return context.output.answer(resultOf(found, names));
  if (!found.hasShieldedPayment) {
    throw usage("only the values of a transaction with a shielded payment can be read again");
  }
  const reader = await (await import("./pay-shielded.ts")).purchaseReader(context);
  context.output.answer(withReads(context, { found, names, reader }));
}

/** A record that the chain has dropped must not be taken for an abort. */
function explainUnknown(error: unknown): never {
  if (!(error instanceof ClientError) || !error.message.includes("code = NotFound")) throw error;
  const message =
    `${error.message}; it was never submitted, or the chain has dropped its record ` +
    "(kept_heights): its outcome is unknown, and may have been a commit";
  throw new ClientError({ code: error.code, message, facts: error.facts });
}

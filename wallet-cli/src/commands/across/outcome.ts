/** Reports a cross-cluster transaction's votes as they arrive, and then its outcome. */
import {
  answerState,
  answerText,
  outcome,
  type Awaited,
  type Transaction,
} from "@pyralog/sdk/across";
import { ClientError, fetchAcross, fetchClusters } from "@pyralog/sdk/client";
import { usage } from "@pyralog/sdk/context";
import type { Result } from "@pyralog/sdk/text";
import type { Context } from "../context.ts";

/** The outcome as stable JSON and as text. */
export function resultOf(found: Transaction, names: Awaited["names"]): Result {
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

const outcomes = namesOf(outcome);
const answers = namesOf(answerState);

function namesOf(values: Readonly<Record<string, number>>): ReadonlyMap<number, string> {
  return new Map(Object.entries(values).map(([name, value]) => [value, name]));
}

export async function showOutcome(context: Context, text: string): Promise<void> {
  if (!/^\d{1,19}$/.test(text)) throw usage(`"${text.slice(0, 40)}" is no transaction's number`);
  await context.chain();
  const [found, clusters] = await Promise.all([
    fetchAcross(context.rpc, BigInt(text)).catch(explainUnknown),
    fetchClusters(context.rpc),
  ]);
  const names = new Map(clusters.map(({ operator, name }) => [operator, name]));
  context.output.answer(resultOf(found, names));
}

/** A record that the chain has dropped must not be taken for an abort. */
function explainUnknown(error: unknown): never {
  if (!(error instanceof ClientError) || !error.message.includes("code = NotFound")) throw error;
  const message =
    `${error.message}; it was never submitted, or the chain has dropped its record ` +
    "(kept_heights): its outcome is unknown, and may have been a commit";
  throw new ClientError({ code: error.code, message, facts: error.facts });
}

import { ClientError, fetchProposal } from "@pyralog/sdk/client";
import { cancelAction, depositAction, optionsFromText, voteAction } from "@pyralog/sdk/governance";
import { amountsFromText } from "@pyralog/sdk/text";
import { usage } from "@pyralog/sdk/context";
import type { Context } from "../context.ts";
import { act, actorOf } from "../tx/act.ts";
import { upgradeWarnings } from "./upgrade-warnings.ts";

/** @throws CommandError `USAGE` */
export function idFromText(text: string): bigint {
  if (/^\d{1,18}$/.test(text) && BigInt(text) > 0n) return BigInt(text);
  throw usage(`"${text}" is no number of a proposal; see \`pyralog gov list\``);
}

/** The vote is `yes`, or weighted: `yes=0.7,abstain=0.3`. */
export async function vote(
  context: Context,
  asked: { readonly id: string; readonly vote: string },
): Promise<void> {
  const [id, options] = [idFromText(asked.id), optionsFromText(asked.vote)];
  const actor = await actorOf(context);
  await warnOf(context, id);
  await act(context, { actor, ...voteAction({ id, voter: actor.address, options }) });
}

async function warnOf({ rpc, output }: Context, id: bigint): Promise<void> {
  const proposal = await fetchProposal(rpc, id).catch((error: unknown) => {
    // If the proposal does not exist, let the transaction's own error report that.
    if (error instanceof ClientError && error.code === "QUERY_REFUSED") return undefined;
    throw error;
  });
  for (const line of await upgradeWarnings(rpc, proposal?.messages ?? [])) output.say(line);
}

export async function depositFor(
  context: Context,
  asked: { readonly id: string; readonly amount: string },
): Promise<void> {
  const id = idFromText(asked.id);
  const actor = await actorOf(context);
  const coins = amountsFromText(asked.amount, actor.chain.denominations);
  await warnOf(context, id);
  await act(context, { actor, ...depositAction({ id, depositor: actor.address, coins }) });
}

export async function cancelProposal(context: Context, text: string): Promise<void> {
  const id = idFromText(text);
  const actor = await actorOf(context);
  await act(context, { actor, ...cancelAction({ id, proposer: actor.address }) });
}

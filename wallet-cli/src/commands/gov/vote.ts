import { govWires } from "@pyralog/governance/gov";
import { ClientError, fetchProposal } from "@pyralog/sdk/client";
import { amountsFromText } from "@pyralog/sdk/text";
import { optionNames, withoutPoint, withPoint } from "@pyralog/sdk/words";
import { usage } from "@pyralog/sdk/context";
import type { Context } from "../context.ts";
import { act, actorOf } from "../tx/act.ts";
import { upgradeWarnings } from "./upgrade-warnings.ts";

/** @throws CommandError `USAGE` */
export function idFromText(text: string): bigint {
  if (/^\d{1,18}$/.test(text) && BigInt(text) > 0n) return BigInt(text);
  throw usage(`"${text}" is no number of a proposal; see \`pyralog gov list\``);
}

const optionsByName = new Map([...optionNames].map(([option, name]) => [name, option]));

/** The vote is `yes`, or weighted: `yes=0.7,abstain=0.3`. */
export async function vote(
  context: Context,
  asked: { readonly id: string; readonly vote: string },
): Promise<void> {
  const proposalId = idFromText(asked.id);
  const parts = asked.vote
    .toLowerCase()
    .split(",")
    .map((part) => {
      const [name = "", weight = "1"] = part.trim().split("=");
      const option = optionsByName.get(name);
      if (option === undefined) {
        throw usage(`"${part}" is no vote; write ${[...optionsByName.keys()].join(", ")}`);
      }
      return { option, weight: withPoint(withoutPoint(weight, name)) };
    });
  const actor = await actorOf(context);
  const voter = actor.address;
  const [only, ...others] = parts;
  const { voteMessageWire, voteWeightedWire } = govWires;
  const isWhole = only !== undefined && others.length === 0 && only.weight === "1";
  const message = isWhole
    ? {
        typeUrl: `/${voteMessageWire.name}`,
        value: voteMessageWire.encode({ proposalId, voter, option: only.option, metadata: "" }),
      }
    : {
        typeUrl: `/${voteWeightedWire.name}`,
        value: voteWeightedWire.encode({ proposalId, voter, options: parts, metadata: "" }),
      };
  await warnOf(context, proposalId);
  await act(context, { actor, messages: [message] });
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
  const proposalId = idFromText(asked.id);
  const actor = await actorOf(context);
  const coins = amountsFromText(asked.amount, actor.chain.denominations);
  const { depositMessageWire } = govWires;
  const amount = coins.map((coin) => ({ denom: coin.denom, amount: coin.amount.toString() }));
  const value = depositMessageWire.encode({ proposalId, depositor: actor.address, amount });
  const message = { typeUrl: `/${depositMessageWire.name}`, value };
  await warnOf(context, proposalId);
  await act(context, { actor, messages: [message], spent: coins });
}

export async function cancelProposal(context: Context, id: string): Promise<void> {
  const proposalId = idFromText(id);
  const actor = await actorOf(context);
  const { cancelWire } = govWires;
  const value = cancelWire.encode({ proposalId, proposer: actor.address });
  await act(context, { actor, messages: [{ typeUrl: `/${cancelWire.name}`, value }] });
}

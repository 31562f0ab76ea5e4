/** `pyralog gov propose FILE`: a proposal written as JSON, with the messages that it carries. */
import { attributeIn } from "@pyralog/sdk/actions";
import { ClientError, type Coin } from "@pyralog/sdk/client";
import { govAddress, proposeAction } from "@pyralog/sdk/governance";
import { amountsFromText, bothFromAmount, paragraphs } from "@pyralog/sdk/text";
import { wordsOf } from "@pyralog/sdk/words";
import type { Context } from "../context.ts";
import { reasonFrom } from "../reason.ts";
import { act, actorOf } from "../tx/act.ts";
import { messageLines } from "./message-lines.ts";
import { readProposal } from "./proposal-file.ts";
import { upgradeWarnings } from "./upgrade-warnings.ts";

/** The deposit is `--deposit`, else the file's, else the minimum that starts voting. */
export async function propose(
  context: Context,
  asked: { readonly file: string; readonly deposit: string | undefined },
): Promise<void> {
  const actor = await actorOf(context);
  const { chain } = actor;
  const written = readProposal(asked.file, chain);
  const deposit =
    asked.deposit === undefined
      ? written.deposit
      : amountsFromText(asked.deposit, chain.denominations);
  if (asked.deposit !== undefined && written.deposit !== undefined) {
    context.output.say(`--deposit replaces the deposit in ${asked.file}.`);
  }
  const action = await proposeAction(context.rpc, { ...written, deposit, proposer: actor.address });
  const { messages, summary, metadata, expedited } = written;
  const amount = (coin: Coin): string => bothFromAmount(coin, chain.denominations);
  const doing = [
    ...action.messages.map(
      (message) => `${wordsOf(message, { amount })}${expedited ? ", for an expedited vote" : ""}`,
    ),
    ...paragraphs(summary),
    ...(metadata === "" ? [] : [`with the metadata ${JSON.stringify(metadata)}`]),
    messages.length === 0 ? "It is a text: nothing is carried out." : "If it passes, the chain",
    ...messageLines(messages, chain),
  ];
  for (const line of await upgradeWarnings(context.rpc, messages)) context.output.say(line);
  const found = await act(context, { actor, ...action, doing }).catch((error: unknown) => {
    throw withSignerRemedy(error, govAddress(chain));
  });
  const id = found === undefined ? undefined : attributeIn(found, "proposal_id");
  if (id !== undefined) context.output.say(`It is proposal ${id}: see \`pyralog gov show ${id}\`.`);
}

function withSignerRemedy(error: unknown, address: string): unknown {
  if (!(error instanceof ClientError && /only signer|empty address/.test(error.message))) {
    return error;
  }
  const message = `${reasonFrom(error.message)}; the sender of each message must be ${address}`;
  return new ClientError({ code: error.code, message, facts: error.facts, cause: error });
}

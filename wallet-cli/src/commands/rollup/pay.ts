/** `pyralog rollup send | withdraw`: the two signed operations that move coins. */
import {
  answerOperation,
  holderOf,
  refuseRollupRecipient,
  sendOperation,
  textOf,
} from "@pyralog/sdk/rollup";
import { partyText } from "@pyralog/sdk/tx";
import type { Context } from "../context.ts";
import { positiveAmountIn } from "./coins.ts";
import { rollupPerson } from "./person.ts";

export async function sendInRollup(
  context: Context,
  typed: { readonly to: string; readonly amount: string },
): Promise<void> {
  const chain = await context.chain();
  const amount = positiveAmountIn(typed.amount, chain);
  const to = context.party(typed.to, chain.prefix);
  await refuseRollupRecipient(context, { to, chain });
  const person = await rollupPerson(context);
  const isNew = person.rollup.view.tree.find(to.address) === undefined;
  const sent = await sendOperation(context, {
    person,
    operation: { kind: "transfer", recipient: to.address, amount },
    doing: [
      `sends ${textOf(amount, chain)} inside the rollup`,
      `to ${partyText(context, { party: to, prefix: chain.prefix })}`,
      ...(isNew ? ["which gets a rollup account by this payment"] : []),
    ],
    shown: "both addresses, the amount",
  });
  answerOperation(context, sent);
}

export async function withdrawFromRollup(context: Context, text: string): Promise<void> {
  const chain = await context.chain();
  const amount = positiveAmountIn(text, chain);
  const sent = await sendOperation(context, {
    person: await holderOf(context, { person: await rollupPerson(context), amount }),
    operation: { kind: "withdrawal", amount },
    doing: [`withdraws ${textOf(amount, chain)} from the rollup to this address`],
    shown: "the address, the amount",
  });
  answerOperation(context, sent);
}

import { sendMessage, type Coin } from "@pyralog/sdk/client";
import { amountsFromText, bothFromAmount } from "@pyralog/sdk/text";
import type { Context } from "../context.ts";
import { accountOf, draftTx, partyText, previewOf, refuseLostRecipient } from "@pyralog/sdk/tx";
import { submitTx } from "./submit-tx.ts";

export async function sendTx(
  context: Context,
  options: { readonly to: string; readonly amount: string },
): Promise<void> {
  const chain = await context.chain();
  const { prefix, denominations } = chain;
  const from = context.keystore.show(context.fromName());
  context.assertUsable(from.name, chain);
  const to = context.party(options.to, prefix);
  const amount = amountsFromText(options.amount, denominations);
  await refuseLostRecipient(context, { to, chain });
  const message = sendMessage({
    from: await accountOf(context, context.options.onBehalfOf ?? from.name),
    to: context.spelled(to.address, prefix).address,
    amount,
  });
  const drafted = await draftTx(context, { from, chain, messages: [message], spent: amount });
  const both = (coin: Coin): string => bothFromAmount(coin, denominations);
  const preview = previewOf(context, {
    chain,
    from,
    drafted,
    doing: [
      `sends ${amount.map(both).join(" and ")}`,
      `to ${partyText(context, { party: to, prefix })}`,
    ],
    shown: "both addresses, the amounts",
  });
  await submitTx(context, { from: from.name, chain, drafted, preview });
}

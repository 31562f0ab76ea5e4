/** `pyralog shield disclose`: creates or verifies a receipt that reveals exactly one payment. */
import type { Chain } from "@pyralog/sdk/client";
import { createReceipt, verifyReceipt, type ShieldedPayment } from "@pyralog/sdk/shield";
import { bothFromAmount, paragraphs, plain, type Result } from "@pyralog/sdk/text";
import type { Context } from "../context.ts";
import { shieldedPerson } from "./person.ts";

/** `text` is the number of one of the user's payments, or a receipt to verify. */
export async function disclose(context: Context, text: string): Promise<void> {
  const chain = await context.chain();
  if (!/^\d{1,10}$/.test(text)) {
    return context.output.answer(resultOf(await verifyReceipt(context, text), chain));
  }
  const { reader } = await shieldedPerson(context);
  const { receipt, ...payment } = await createReceipt(context, { reader, number: text });
  const { json, text: line } = resultOf(payment, chain);
  context.output.say(`This receipt shows whoever gets it: ${line}`);
  context.output.answer({ json: { ...json, receipt }, text: receipt });
}

function resultOf(payment: ShieldedPayment, { chainId, denominations }: Chain): Result {
  const { to, amount, memo, number, height } = payment;
  const denom = denominations[0]?.base ?? "apyr";
  const paid = bothFromAmount({ denom, amount }, denominations);
  const lines = paragraphs(memo);
  const memoText = lines.length > 1 ? `:\n${lines.join("\n")}` : ` "${plain(memo)}"`;
  return {
    json: { to, amount: amount.toString(), denom, memo, number, height, chainId },
    text:
      `${paid} to ${to}${memo === "" ? "" : `, with the memo${memoText}`}\n` +
      `It is payment number ${number} of ${chainId}, at height ${height}. Count each number once.`,
  };
}

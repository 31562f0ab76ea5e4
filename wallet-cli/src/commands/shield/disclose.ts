/** `pyralog shield disclose`: creates or verifies a receipt that reveals exactly one payment. */
import { fromBigEndian } from "@pyralog/chain/base";
import {
  assetOfCoin,
  checkReceipt,
  receiptFromText,
  textFromAddress,
  textFromReceipt,
  type Output,
  type SentNote,
} from "@pyralog/circuits/notes";
import { fetchTransfers, type Chain } from "@pyralog/sdk/client";
import { loadNoteCipher } from "@pyralog/sdk/keys";
import { bothFromAmount, paragraphs, plain, type Result } from "@pyralog/sdk/text";
import { CommandError, usage } from "@pyralog/sdk/context";
import type { Context } from "../context.ts";
import { shieldedPerson } from "./person.ts";
import { syncScan } from "@pyralog/sdk/shield";

/** Transfers are fetched by the page, so that the node does not learn which one matters. */
const pageTransfers = 100;

/** `text` is the number of one of the user's payments, or a receipt to verify. */
export async function disclose(context: Context, text: string): Promise<void> {
  if (!/^\d{1,10}$/.test(text)) return check(context, text);
  const { reader, chain } = await shieldedPerson(context);
  const { scan } = await syncScan(context, reader);
  const payment = scan.payments.find(({ position }) => position.toString() === text);
  if (payment === undefined) {
    throw usage(
      `you paid nobody with the number ${text}; \`pyralog shield notes\` calls payments "paid"`,
    );
  }
  const receipt = textFromReceipt(payment, chain.prefix);
  const { json, text: line } = resultOf(payment, chain);
  context.output.say(`This receipt shows whoever gets it: ${line}`);
  context.output.answer({ json: { ...json, receipt }, text: receipt });
}

async function check(context: Context, text: string): Promise<void> {
  const chain = await context.chain();
  const receipt = receiptFromText(text, chain.prefix);
  const { position } = receipt;
  const output = await outputAt(context, position);
  const cipher = await loadNoteCipher();
  const note =
    output === undefined
      ? undefined
      : checkReceipt(receipt, { output, cipher, asset: assetOfCoin });
  if (output !== undefined && note !== undefined) {
    return context.output.answer(resultOf({ ...note, position, height: output.height }, chain));
  }
  throw new CommandError({
    code: "RECEIPT_FALSE",
    message: `${chain.chainId} holds no such payment: this receipt proves nothing`,
    facts: { position },
  });
}

async function outputAt(
  { rpc }: Context,
  position: bigint,
): Promise<(Output & { readonly height: bigint }) | undefined> {
  const index = position / 2n;
  const from = index - (index % BigInt(pageTransfers));
  const transfers = await fetchTransfers(rpc, { from, limit: pageTransfers });
  const found = transfers.find((transfer) => transfer.index === index);
  const output = found?.outputs[Number(position % 2n)];
  if (found === undefined || output === undefined) return undefined;
  return { ...output, commitment: fromBigEndian(output.commitment), height: found.height };
}

/** One payment has many valid receipts, since X25519 ignores some bits; its number is unique. */
function resultOf(
  payment: Pick<SentNote, "to" | "amount" | "memo"> & {
    readonly position: bigint;
    readonly height: bigint;
  },
  { chainId, prefix, denominations }: Chain,
): Result {
  const { amount, memo } = payment;
  const [number, height] = [Number(payment.position), Number(payment.height)];
  const to = textFromAddress(payment.to, prefix);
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

/**
 * A receipt reveals exactly one payment. One payment has many valid receipts, since X25519 ignores
 * some bits; its number is unique.
 */
import { fromBigEndian } from "@pyralog/chain/base";
import {
  assetOfCoin,
  checkReceipt,
  receiptFromText,
  textFromAddress,
  textFromReceipt,
  type Output,
} from "@pyralog/circuits/notes";
import { fetchTransfers } from "#client";
import { CommandError, usage, type CallContext } from "#context";
import { loadNoteCipher } from "#keys";
import { entryOf, type ShieldedPayment } from "./history.ts";
import type { Reader } from "./scan.ts";
import { syncScan } from "./sync.ts";

/** Transfers are fetched by the page, so that the node does not learn which one matters. */
const pageTransfers = 100;

/** @throws CommandError `USAGE` unless the key made the payment of this number */
export async function createReceipt(
  context: CallContext,
  { reader, number }: { readonly reader: Reader; readonly number: number | string },
): Promise<ShieldedPayment & { readonly receipt: string }> {
  const [{ scan }, { prefix }] = [await syncScan(context, reader), await context.chain()];
  const payment = scan.payments.find(({ position }) => String(position) === String(number));
  if (payment === undefined) {
    throw usage(
      `you paid nobody with the number ${number}; \`pyralog shield notes\` calls payments "paid"`,
    );
  }
  const to = textFromAddress(payment.to, prefix);
  return { ...entryOf(payment), to, receipt: textFromReceipt(payment, prefix) };
}

/** @throws CommandError `RECEIPT_FALSE` */
export async function verifyReceipt(context: CallContext, text: string): Promise<ShieldedPayment> {
  const { chainId, prefix } = await context.chain();
  const receipt = receiptFromText(text, prefix);
  const { position } = receipt;
  const output = await outputAt(context, position);
  const cipher = await loadNoteCipher();
  const note = output && checkReceipt(receipt, { output, cipher, asset: assetOfCoin });
  if (output !== undefined && note !== undefined) {
    const entry = entryOf({ ...note, position, height: output.height });
    return { ...entry, to: textFromAddress(note.to, prefix) };
  }
  throw new CommandError({
    code: "RECEIPT_FALSE",
    message: `${chainId} holds no such payment: this receipt proves nothing`,
    facts: { position },
  });
}

async function outputAt(
  { rpc }: CallContext,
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

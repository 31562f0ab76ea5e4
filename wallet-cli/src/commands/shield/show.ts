import { addressOf, textFromAddress, textFromViewingKey } from "@pyralog/circuits/notes";
import { displayFromAmount, plain } from "@pyralog/sdk/text";
import { tableFromRows } from "#render";
import type { Context } from "../context.ts";
import { outflowHistory } from "./outflow-history.ts";
import { shieldedPerson, shieldedReader } from "./person.ts";
import { balanceOf, syncScan, unspentIn } from "@pyralog/sdk/shield";
import { explainOutflows } from "./withdrawals.ts";

const textMax = 24;

export async function showShieldedAddress(context: Context): Promise<void> {
  const { keys, cipher, chain } = await shieldedPerson(context);
  const address = textFromAddress(addressOf(keys, cipher), chain.prefix);
  context.output.answer({ json: { address }, text: address });
}

export async function showShieldedBalance(
  context: Context,
  viewKey: string | undefined,
): Promise<void> {
  const reader = await shieldedReader(context, viewKey);
  const { scan } = await syncScan(context, reader);
  const { denominations } = await context.chain();
  const denom = denominations[0]?.base ?? "apyr";
  const amount = balanceOf(scan);
  const display = displayFromAmount({ denom, amount }, denominations);
  const notes = unspentIn(scan.notes).length;
  const balances = [{ denom, amount: amount.toString(), display }];
  context.output.answer({
    json: { balances, notes, height: Number(scan.height) },
    text: `${display} (${amount}${denom}) in ${notes} ${notes === 1 ? "note" : "notes"}`,
  });
}

export async function syncShielded(context: Context, viewKey: string | undefined): Promise<void> {
  const { scan } = await syncScan(context, await shieldedReader(context, viewKey));
  const [transfers, height] = [Number(scan.transfers), Number(scan.height)];
  context.output.answer({
    json: { transfers, height },
    text: `Read ${transfers} private transfers, the last one of height ${height}.`,
  });
}

/** Notes by their numbers, spent ones too, payments to others, and withdrawals. */
export async function listNotes(context: Context, viewKey: string | undefined): Promise<void> {
  const reader = await shieldedReader(context, viewKey);
  const { scan } = await syncScan(context, reader);
  const chain = await context.chain();
  const { denominations, prefix } = chain;
  const left = outflowHistory(await explainOutflows(context, { scan, reader }), chain);
  const denom = denominations[0]?.base ?? "apyr";
  const display = (amount: bigint): string => displayFromAmount({ denom, amount }, denominations);
  const notes = scan.notes.map(({ position, amount, memo, height, spentAt }) => ({
    number: Number(position),
    amount: amount.toString(),
    denom,
    memo,
    height: Number(height),
    spentAt: spentAt === undefined ? null : Number(spentAt),
  }));
  const payments = scan.payments.map(({ position, amount, memo, height, to }) => ({
    number: Number(position),
    amount: amount.toString(),
    denom,
    memo,
    height: Number(height),
    to: textFromAddress(to, prefix),
  }));
  const rows = [
    ...notes.map((note) => ({ ...note, to: "", is: note.spentAt === null ? "yours" : "spent" })),
    ...payments.map((payment) => ({ ...payment, is: "paid" })),
  ].toSorted((a, b) => a.number - b.number);
  const table = tableFromRows(
    ["number", "is", "amount", "height", "to", "memo"],
    rows.map(({ number, is, amount, height, to, memo }) => [
      String(number),
      is,
      display(BigInt(amount)),
      String(height),
      shortened(to),
      shortened(plain(memo)),
    ]),
  );
  context.output.answer({
    json: { notes, payments, ...left.json },
    text:
      rows.length === 0
        ? "There are no notes yet; `pyralog shield deposit AMOUNT` makes the first."
        : [table, ...left.lines].join("\n"),
  });
}

function shortened(text: string): string {
  return text.length <= textMax ? text : `${text.slice(0, textMax - 1)}…`;
}

export async function showViewKey(context: Context): Promise<void> {
  const { keys, chain, name } = await shieldedPerson(context);
  context.output.say(
    `Whoever has this key sees all private payments of ${name}, past and to come, with amounts, ` +
      "memos and receivers, and can spend nothing. It cannot be taken back.",
  );
  await context.prompter.confirm("Show it?");
  const viewKey = textFromViewingKey(keys, chain.prefix);
  context.output.answer({ json: { viewKey }, text: viewKey });
}

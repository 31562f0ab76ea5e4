import { addressOf, textFromAddress, textFromViewingKey } from "@pyralog/circuits/notes";
import { displayFromAmount, plain } from "@pyralog/sdk/text";
import { tableFromRows } from "#render";
import type { Context } from "../context.ts";
import { outflowHistory } from "./outflow-history.ts";
import { shieldedPerson, shieldedReader } from "./person.ts";
import { historyOf, holdingsOf, syncScan } from "@pyralog/sdk/shield";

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
  const synced = await syncScan(context, reader);
  const { denominations } = await context.chain();
  const denom = denominations[0]?.base ?? "apyr";
  const { notes: spendable, free, reserved, ids } = holdingsOf(synced);
  const coinOf = (amount: bigint): Record<"denom" | "amount" | "display", string> => ({
    denom,
    amount: amount.toString(),
    display: displayFromAmount({ denom, amount }, denominations),
  });
  const notes = spendable.length;
  const json = { balances: [coinOf(free)], notes, height: Number(synced.scan.height) };
  const count = `${notes} ${notes === 1 ? "note" : "notes"}`;
  const text = `${coinOf(free).display} (${free}${denom}) in ${count}`;
  if (ids.length === 0) return context.output.answer({ json, text });
  const until = `until cross-cluster transaction ${ids.join(", ")} ends`;
  context.output.answer({
    json: { ...json, reserved: { ...coinOf(reserved), transactions: ids.map(String) } },
    text: `${text}\n${coinOf(reserved).display} more is reserved ${until}`,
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
  const history = await historyOf(context, await shieldedReader(context, viewKey));
  const chain = await context.chain();
  const { denominations } = chain;
  const left = outflowHistory(history, chain);
  const denom = denominations[0]?.base ?? "apyr";
  const display = (amount: bigint): string => displayFromAmount({ denom, amount }, denominations);
  const notes = history.notes.map(({ number, amount, memo, height, spentAt, reservedBy }) => ({
    number,
    amount: amount.toString(),
    denom,
    memo,
    height,
    spentAt: spentAt ?? null,
    ...(reservedBy === undefined ? {} : { reservedBy: String(reservedBy) }),
  }));
  const payments = history.payments.map(({ number, amount, memo, height, to }) => {
    return { number, amount: amount.toString(), denom, memo, height, to };
  });
  const rows = [
    ...notes.map((note) => ({ ...note, to: "", is: stateOf(note) })),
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

function stateOf(note: { readonly spentAt: number | null; readonly reservedBy?: string }): string {
  if (note.spentAt !== null) return "spent";
  return note.reservedBy === undefined ? "yours" : "reserved";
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

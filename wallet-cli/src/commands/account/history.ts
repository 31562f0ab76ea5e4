/** `pyralog account history`: what an account signed, paid and received. */
import type { Chain } from "@pyralog/sdk/client";
import { usage } from "@pyralog/sdk/context";
import * as history from "@pyralog/sdk/history";
import { displayFromAmount, plain, type Result } from "@pyralog/sdk/text";
import type { Context } from "../context.ts";

interface Words {
  readonly who: string | undefined;
  readonly limit: string | undefined;
  readonly before: string | undefined;
  readonly all: boolean;
  readonly csv: boolean;
}

export async function showHistory(context: Context, words: Words): Promise<void> {
  const { output, rpc } = context;
  const limit = limitOf(context, words);
  const chain = await context.chain();
  const party = context.party(words.who ?? context.fromName(), chain.prefix);
  const { address } = context.spelled(party.address, chain.prefix);
  const isWhole = words.all || (words.csv && words.limit === undefined);
  const pages: history.HistoryPage[] = [];
  for await (const page of history.historyPages(rpc, { address, limit, before: words.before })) {
    if (words.csv && pages.length === 0) output.data(history.historyCsvHeader);
    if (words.csv) output.data(history.historyCsvRows(page.entries, chain.denominations));
    else if (!output.json) output.data(page.entries.map((one) => textOf(one, chain)).join(""));
    if (!output.json) pages.pop();
    pages.push(page);
    if (!isWhole) break;
  }
  conclude(context, { address, pages });
}

function conclude(
  { output }: Context,
  { address, pages }: { readonly address: string; readonly pages: history.HistoryPage[] },
): void {
  const { next = null, firstHeight = 1 } = pages.at(-1) ?? {};
  const txs = pages.flatMap(({ entries }) => entries.map(jsonOf));
  output.answer({ json: { address, txs, next, firstHeight }, text: "" });
  if (output.json) return;
  if (txs.length === 0) output.say(`This node's blocks have nothing of ${address}.`);
  if (next !== null) output.say(`There is more: add --before ${next}, or --all.`);
  else if (firstHeight > 1) output.say(`warning: this node has no blocks before ${firstHeight}`);
}

function limitOf({ output }: Context, { limit, all, csv }: Words): number {
  const most = history.historyLimitMax;
  if (csv && output.json) throw usage("give either --csv or --json");
  if (all && limit !== undefined) throw usage("give either --all or --limit");
  if (limit === undefined) return all || csv ? most : 20;
  if (/^[1-9]\d*$/.test(limit) && Number(limit) <= most) return Number(limit);
  throw usage(`--limit takes a number from 1 to ${most}`);
}

function jsonOf({ hash, height, movements, ...rest }: history.HistoryEntry): Result["json"] {
  const moved = movements.map((movement) => ({ ...movement, amount: String(movement.amount) }));
  return { hash: hash ?? null, height: String(height), ...rest, movements: moved };
}

function textOf(entry: history.HistoryEntry, { denominations }: Chain): string {
  const { time, height, hash = "", code, failure, summary, memo, movements } = entry;
  const lines = [
    `${time.replace(/\.\d+Z$/, "Z")}  block ${height}  ${hash}`.trimEnd(),
    ...(entry.signed || hash === "" ? [`  ${summary}`] : []),
    ...(code === 0 ? [] : [`  failed: ${failure}`]),
    ...(memo === "" ? [] : [`  memo ${JSON.stringify(memo)}`]),
    ...movements.map(({ kind, amount, denom, counterparty }) => {
      const [sign, size, way] = amount < 0n ? ["-", -amount, "to"] : ["+", amount, "from"];
      const party = kind === "payment" || kind === "token" ? ` ${way} ${counterparty}` : "";
      const coins = displayFromAmount({ denom, amount: size }, denominations);
      return `  ${sign}${coins}  ${kind}${party}`;
    }),
  ];
  return `${lines.map(plain).join("\n")}\n`;
}

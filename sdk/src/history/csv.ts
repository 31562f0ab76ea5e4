/** A history as CSV (RFC 4180), a row for each movement, which a spreadsheet opens safely. */
import { fetchChain, type Chain, type Rpc } from "#client";
import { csvCell, displayFromAmount, plain } from "#text";
import { historyPages, type HistoryEntry } from "./history.ts";
import type { Movement } from "./movements.ts";

type Units = Chain["denominations"];

export const historyCsvHeader =
  "time,height,hash,status,kind,amount,currency,counterparty,description,memo\n";

export async function fetchHistoryCsv(rpc: Rpc, address: string): Promise<string> {
  const { denominations } = await fetchChain(rpc);
  let csv = historyCsvHeader;
  for await (const { entries } of historyPages(rpc, { address })) {
    csv += historyCsvRows(entries, denominations);
  }
  return csv;
}

/** The rows without the header. Amounts are in PYR, and a token's in its smallest unit. */
export function historyCsvRows(entries: readonly HistoryEntry[], units: Units): string {
  const rows = entries.flatMap(({ time, height, hash = "", code, summary, memo, movements }) => {
    const start = [own(time), height, own(hash), code === 0 ? "done" : "failed"];
    const moved = movements.map((movement) => cellsOf(movement, units));
    const end = [summary, memo].map(textCell);
    return (moved.length === 0 ? [["", "", "", ""]] : moved).map(
      (cells) => `${[...start, ...cells, ...end].join(",")}\n`,
    );
  });
  return rows.join("");
}

function cellsOf(movement: Movement, units: Units): readonly string[] {
  const { kind, amount, denom, counterparty } = movement;
  const size = { denom, amount: amount < 0n ? -amount : amount };
  const [digits = "", currency = ""] = displayFromAmount(size, units).split(" ");
  const number = `${amount < 0n ? "-" : ""}${digits.replaceAll(",", "")}`;
  return [kind, number, own(currency), own(counterparty)];
}

/** A time, hash, address or denomination stays as it is, unless the node sent something else. */
function own(text: string): string {
  return /^\w[\w:./-]*$/.test(text) ? text : textCell(text);
}

function textCell(text: string): string {
  return text === "" ? "" : csvCell(plain(text));
}

import { fetchConfirmations, findTx } from "@pyralog/sdk/client";
import { isEthereum } from "@pyralog/sdk/history";
import { displayFromAmount, type Amount } from "@pyralog/sdk/text";
import { answerMined } from "./await-tx.ts";
import { describeTx } from "./describe-tx.ts";
import { CommandError } from "@pyralog/sdk/context";
import type { Context } from "../context.ts";
import { describeEthereum, inOwnTerms } from "./ethereum-tx.ts";
import { hashFromText } from "@pyralog/sdk/tx";
import { answerFromFound, lineFromFound } from "./tx-answer.ts";

export async function showTx(context: Context, text: string): Promise<void> {
  const hash = hashFromText(text);
  const [held, { denominations }] = await Promise.all([findTx(context.rpc, hash), context.chain()]);
  const seen = await fetchConfirmations(context.rpc, hash);
  if (held === undefined && seen !== undefined && seen.count > 0) {
    answerMined(context, { hash, seen });
    return;
  }
  if (held === undefined) {
    throw new CommandError({
      code: "TX_UNKNOWN",
      message: `no block holds ${hash}; if it was sent just now, \`pyralog tx wait ${hash}\``,
      facts: { hash },
    });
  }
  const found = await inOwnTerms(held);
  const display = (coin: Amount): string => displayFromAmount(coin, denominations);
  const lines = isEthereum(found.tx)
    ? await describeEthereum(found, { display, denom: denominations[0]?.base ?? "apyr" })
    : describeTx(found.tx, display);
  const depth = seen === undefined ? [] : [`Final, with ${seen.count} confirmations.`];
  context.output.answer({
    json: { ...answerFromFound(found), ...(seen && { confirmations: seen.count }) },
    text: [lineFromFound(found), ...lines, ...depth].join("\n"),
  });
}

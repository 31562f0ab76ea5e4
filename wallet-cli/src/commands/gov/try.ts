/** `pyralog gov try ID|FILE`: what a proposal would change, before anybody votes. */
import { hexFromBytes } from "@pyralog/chain/base";
import { changeWords } from "@pyralog/sdk/changes";
import { tryProposal } from "@pyralog/sdk/client";
import { displayFromAmount, plain } from "@pyralog/sdk/text";
import type { Context } from "../context.ts";
import { readProposal } from "./proposal-file.ts";

const shownMax = 20;

export async function tryOut(context: Context, text: string): Promise<void> {
  const chain = await context.chain();
  const request = /^\d+$/.test(text)
    ? { proposalId: BigInt(text), messages: [] }
    : { proposalId: 0n, messages: readProposal(text, chain).messages };
  const { failedReason, changes } = await tryProposal(context.rpc, request);
  const lines = changeWords(changes, {
    prefix: chain.prefix,
    amount: (coin) => displayFromAmount(coin, chain.denominations),
  });
  const shown = lines
    .slice(0, shownMax)
    .flatMap(({ what, before, after }) => [`${what}: ${before}`, `  becomes ${after}`]);
  const more = lines.length > shownMax ? [`and ${lines.length - shownMax} more`] : [];
  context.output.answer({
    json: {
      failedReason,
      changes: changes.map(({ module, key, before, after }) => ({
        module,
        key: hexFromBytes(key),
        before: hexFromBytes(before),
        after: hexFromBytes(after),
      })),
    },
    text:
      failedReason === ""
        ? [`It would pass, and change ${lines.length} values:`, ...shown, ...more]
            .map(plain)
            .join("\n")
        : `It would fail, and change nothing: ${plain(failedReason)}`,
  });
}

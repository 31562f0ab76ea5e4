/** `pyralog gov try ID|FILE`: what a proposal would change, before anybody votes. */
import { hexFromBytes, textFromBytes } from "@pyralog/chain/base";
import { tryProposal, type Chain, type Tried } from "@pyralog/sdk/client";
import { displayFromAmount, plain } from "@pyralog/sdk/text";
import { fieldsText } from "@pyralog/sdk/words";
import type { Context } from "../context.ts";
import { readProposal } from "./proposal-file.ts";

const shownMax = 20;

export async function tryOut(context: Context, text: string): Promise<void> {
  const chain = await context.chain();
  const request = /^\d+$/.test(text)
    ? { proposalId: BigInt(text), messages: [] }
    : { proposalId: 0n, messages: readProposal(text, chain).messages };
  const { failedReason, changes } = await tryProposal(context.rpc, request);
  const shown = changes
    .slice(0, shownMax)
    .flatMap((change) => balanceLines(context, { chain, change }) ?? fieldLines(change));
  const more = changes.length > shownMax ? [`and ${changes.length - shownMax} more`] : [];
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
        ? [`It would pass, and change ${changes.length} values:`, ...shown, ...more]
            .map(plain)
            .join("\n")
        : `It would fail, and change nothing: ${plain(failedReason)}`,
  });
}

type Change = Tried["changes"][number];

function fieldLines({ module, before, after }: Change): readonly string[] {
  return [
    `${module}: ${before.length === 0 ? "nothing" : fieldsText(before)}`,
    `  becomes ${after.length === 0 ? "nothing" : fieldsText(after)}`,
  ];
}

const addressBytes = 20;
/** A balance's key, as in the Cosmos SDK: this byte, length-prefixed address, denomination. */
const balancesByte = 2;

/** Returns undefined if the change is not to a balance. */
function balanceLines(
  context: Context,
  of: { readonly chain: Chain; readonly change: Change },
): readonly string[] | undefined {
  const { prefix, denominations } = of.chain;
  const { module, key, before, after } = of.change;
  if (module !== "bank" || key[0] !== balancesByte || key[1] !== addressBytes) return undefined;
  const { address } = context.spelled(key.slice(2, 2 + addressBytes), prefix);
  const denom = textFromBytes(key.slice(2 + addressBytes));
  const held = (bytes: Uint8Array): string =>
    displayFromAmount({ denom, amount: BigInt(`0x0${hexFromBytes(bytes)}`) }, denominations);
  return [`${address}: ${held(before)}`, `  becomes ${held(after)}`];
}

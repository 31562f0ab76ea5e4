import type { Any } from "@pyralog/chain/codec";
import type { Chain, Coin } from "@pyralog/sdk/client";
import { displayFromAmount, plain } from "@pyralog/sdk/text";
import { jsonFromAny, knownType, wordsOf } from "@pyralog/sdk/words";

/** Describes each message as a sentence, then all its fields, since a sentence omits some. */
export function messageLines(messages: readonly Any[], chain: Chain): readonly string[] {
  const amount = (coin: Coin): string => displayFromAmount(coin, chain.denominations);
  return messages.flatMap((message) => [
    `  ${plain(wordsOf(message, { amount }))}`,
    `    ${JSON.stringify(jsonFromAny(message, knownType))}`,
  ]);
}

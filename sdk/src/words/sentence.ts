import type { CoinMessage, Message } from "@pyralog/chain/codec";

/** Formats values for a particular chain. */
export interface Speaker {
  /** Formats as `1.5 PYR (1500000000000000000apyr)`, or briefly as `1.5 PYR`. */
  readonly amount: (coin: { readonly denom: string; readonly amount: bigint }) => string;
  /** How many `MsgExec` enclose the message. */
  readonly depth?: number;
}

export interface Sentence {
  readonly typeUrl: string;
  readonly type: Message<object>;
  /** What the signer does, as a predicate: `delegates 5 PYR to pyrvaloper1…`. */
  say(value: Uint8Array, speaker: Speaker): string;
}

export function sentence<Value extends object>(
  type: Message<Value>,
  say: (value: Value, speaker: Speaker) => string,
): Sentence {
  return {
    typeUrl: `/${type.name}`,
    type,
    say: (value, speaker) => say(type.decode(value), speaker),
  };
}

export function coinsText(coins: readonly CoinMessage[], { amount }: Speaker): string {
  if (coins.length === 0) return "nothing";
  return coins.map((coin) => amount({ ...coin, amount: BigInt(coin.amount) })).join(" and ");
}

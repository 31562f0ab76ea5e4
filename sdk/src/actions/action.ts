import type { Any, Message } from "@pyralog/chain/codec";
import type { Chain, Coin, FoundTx } from "#client";

export function anyOf<Value>(wire: Message<Value>, value: Value): Any {
  return { typeUrl: `/${wire.name}`, value: wire.encode(value) };
}

export function coinOf(amount: bigint, { denominations }: Pick<Chain, "denominations">): Coin {
  return { denom: denominations[0]?.base ?? "apyr", amount };
}

export function coinToWire({ denom, amount }: Coin): { denom: string; amount: string } {
  return { denom, amount: String(amount) };
}

/** The first value that the transaction's events report under this name; empty if none does. */
export function attributeIn({ events }: FoundTx, name: string): string {
  const attributes = events.flatMap((event) => event.attributes);
  return attributes.find(({ key }) => key === name)?.value ?? "";
}

/** The price of a grant, from and to text. Slow to load: import it on demand. */
import { hexFromBytes } from "@pyralog/chain/base";
import type { etcd } from "@pyralog/chain/codec";
import { addressFromBytes, bytesFromAddress, textFromAddress } from "@pyralog/circuits/notes";
import { usage } from "@pyralog/sdk/context";
import { displayFromAmount, pyr } from "@pyralog/sdk/text";
import type { Context } from "../context.ts";
import { receiverFrom, shieldedCoin } from "../shield/send.ts";

export interface TypedPrice {
  readonly price: string | undefined;
  readonly payTo: string | undefined;
}

export type PriceJson = Record<"amount" | "display" | "payTo", string>;

export async function priceFrom(
  context: Context,
  { price, payTo }: TypedPrice,
): Promise<etcd.GrantPrice> {
  if (price === undefined || payTo === undefined) {
    throw usage("a price needs both: --price 5pyr --pay-to pyrshield1…");
  }
  const { amount } = shieldedCoin(price, { chain: { denominations: [pyr] } });
  const to = await receiverFrom(context, { text: payTo, prefix: context.prefix, openly: "" });
  return { payee: bytesFromAddress(to), amount: amount.toString() };
}

export function priceToJson({ prefix }: Context, { payee, amount }: etcd.GrantPrice): PriceJson {
  const to = addressFromBytes(payee);
  return {
    amount,
    display: displayFromAmount({ denom: pyr.base, amount: BigInt(amount) }, [pyr]),
    payTo: to === undefined ? hexFromBytes(payee) : textFromAddress(to, prefix),
  };
}

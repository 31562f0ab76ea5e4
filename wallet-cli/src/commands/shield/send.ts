import {
  addressFromText,
  addressOf,
  isShieldedAddressLike,
  keysFromSecret,
  textFromAddress,
  type ShieldedAddress,
} from "@pyralog/circuits/notes";
import type { Chain, Coin } from "@pyralog/sdk/client";
import { usage } from "@pyralog/sdk/context";
import { loadNoteCipher } from "@pyralog/sdk/keys";
import { memoOf } from "@pyralog/sdk/shield";
import { amountFromText, bothFromAmount, isAddressLike } from "@pyralog/sdk/text";
import { partyText, refuseLostRecipient } from "@pyralog/sdk/tx";
import type { Context } from "../context.ts";
import { pay } from "./pay.ts";
import { shieldedPerson } from "./person.ts";

export async function sendShielded(
  context: Context,
  typed: { readonly to: string; readonly amount: string },
): Promise<void> {
  const memo = await memoOf(context);
  const person = await shieldedPerson(context);
  const { chain } = person;
  const coin = shieldedCoin(typed.amount, person);
  const openly = ", or pay it openly with `pyralog shield withdraw AMOUNT --to ADDRESS`";
  const to = await receiverFrom(context, { text: typed.to, prefix: chain.prefix, openly });
  await pay(context, {
    person,
    payment: {
      ...coin,
      made: { to, amount: coin.amount, memo },
      withdrawal: undefined,
      doing: [
        `pays ${bothFromAmount(coin, chain.denominations)} privately`,
        `to ${textFromAddress(to, chain.prefix)}`,
        ...(memo === "" ? [] : [`with the memo ${JSON.stringify(memo)}, for the receiver alone`]),
      ],
      shown: "that somebody paid somebody, and the fee; not who, whom or how much",
    },
  });
}

/** Pays a public account, which need not exist yet. */
export async function withdrawShielded(
  context: Context,
  typed: { readonly amount: string; readonly to: string | undefined },
): Promise<void> {
  const memo = await memoOf(context);
  const person = await shieldedPerson(context);
  const { chain, name } = person;
  const coin = shieldedCoin(typed.amount, person);
  const to = context.party(typed.to ?? name, chain.prefix);
  await refuseLostRecipient(context, { to, chain });
  const memoWords = memo === "" ? "" : `, the memo ${JSON.stringify(memo)}`;
  await pay(context, {
    person,
    payment: {
      ...coin,
      made: undefined,
      withdrawal: { to: to.address, amount: coin.amount, memo },
      doing: [
        `takes ${bothFromAmount(coin, chain.denominations)} out of the shielded pool`,
        `for ${partyText(context, { party: to, prefix: chain.prefix })}`,
      ],
      shown: `the amount, its receiver${memoWords} and the fee; not whose notes they were`,
    },
  });
}

/** @throws CommandError `USAGE`: only the chain's own coin is in the pool. */
export function shieldedCoin(
  text: string,
  { chain }: { readonly chain: Pick<Chain, "denominations"> },
): Coin {
  const coin = amountFromText(text, chain.denominations);
  const own = chain.denominations[0]?.base ?? coin.denom;
  if (coin.denom !== own) throw usage(`the shielded pool holds ${own} alone`);
  if (coin.amount > 0n) return coin;
  throw usage("an amount of nothing cannot be paid; write one such as 1.5pyr");
}

/** Accepts a shielded address, or the name of a local key, whose password is then needed. */
export async function receiverFrom(
  context: Context,
  { text, prefix, openly }: Record<"text" | "prefix" | "openly", string>,
): Promise<ShieldedAddress> {
  if (isShieldedAddressLike(text)) return addressFromText(text, prefix);
  if (isAddressLike(text) && !context.keystore.has(text)) {
    const remedy = "ask the receiver for what `pyralog shield address` prints";
    throw usage(`this is a public address; ${remedy}${openly}`);
  }
  const { secretKey } = await context.unlock(text);
  return addressOf(keysFromSecret(secretKey), await loadNoteCipher());
}

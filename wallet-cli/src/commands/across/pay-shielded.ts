/** The shielded payment of `pyralog data across`. Slow to load: import it on demand. */
import type { Any } from "@pyralog/chain/codec";
import { textFromAddress } from "@pyralog/circuits/notes";
import type { Asked, Reader, Submission } from "@pyralog/sdk/across";
import { loadCrypto } from "@pyralog/sdk/keys";
import {
  decoyOf,
  planPurchase,
  provePurchase,
  readerOf,
  type Purchase,
} from "@pyralog/sdk/purchase";
import { stepsOf } from "@pyralog/sdk/shield";
import { bothFromAmount } from "@pyralog/sdk/text";
import type { Context } from "../context.ts";
import { shieldedPerson } from "../shield/person.ts";
import { receiverFrom, shieldedCoin } from "../shield/send.ts";

/** A transaction that is ready for its preview. */
export interface Prepared {
  readonly submission: Submission;
  readonly reader: Reader;
  readonly message: Any;
  /** Replaces `message` after the confirmation. */
  readonly finish?: () => Promise<readonly Any[]>;
  /** More lines of the preview. */
  readonly words: readonly string[];
}

export async function preparePurchase(
  context: Context,
  typed: {
    readonly asked: (reader: Reader) => Asked;
    readonly to: string;
    readonly amount: string;
    readonly paidAt: string | undefined;
  },
): Promise<Prepared> {
  const chain = await context.chain();
  const { amount } = shieldedCoin(typed.amount, { chain });
  const openly = ", or pay it openly with --pay";
  const to = await receiverFrom(context, { text: typed.to, prefix: chain.prefix, openly });
  const person = await shieldedPerson(context);
  const reader = readerOf(person, await loadCrypto());
  const order = { ...typed.asked(reader), person, to, amount, paidCluster: typed.paidAt };
  const purchase = await planPurchase(context, order);
  return {
    submission: purchase.submission,
    reader,
    message: decoyOf(purchase),
    finish: async () => [await provePurchase(context, purchase)],
    words: wordsOf(purchase),
  };
}

/** The key that decrypts what the purchases of `--from` have read. */
export async function purchaseReader(context: Context): Promise<Reader> {
  return readerOf(await shieldedPerson(context), await loadCrypto());
}

function wordsOf({ order, plan, submission }: Purchase): readonly string[] {
  const { prefix, denominations } = order.chain;
  const both = (amount: bigint): string =>
    bothFromAmount({ denom: plan.denom, amount }, denominations);
  const merges = stepsOf(plan.chosen) - 1;
  const fees = both(plan.fee * BigInt(merges));
  return [
    `  pays ${both(order.amount)} privately to ${textFromAddress(order.to, prefix)}`,
    `    only ${submission.paid?.name} is shown this payee and amount`,
    ...(merges === 0
      ? []
      : [`    after merging ${plan.chosen.length} notes, for ${fees} out of the pool`]),
  ];
}

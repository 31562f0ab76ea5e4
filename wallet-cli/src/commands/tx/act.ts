/** Sends any messages as the key of `--from`: preview, confirm, sign, and wait for the block. */
import type { Any } from "@pyralog/chain/codec";
import { assertOwnBehalf, type Caller } from "@pyralog/sdk/actions";
import type { Chain, Coin, FoundTx } from "@pyralog/sdk/client";
import { bothFromAmount } from "@pyralog/sdk/text";
import { draftTx, previewOf } from "@pyralog/sdk/tx";
import { wordsOf } from "@pyralog/sdk/words";
import type { Context } from "../context.ts";
import { haltWarning, type StakeChange } from "../stake/halt-warning.ts";
import { submitTx, type Submission } from "./submit-tx.ts";

export interface Actor {
  readonly chain: Chain;
  /** The key that signs. */
  readonly name: string;
  /** The account that acts: that key's, or the one of `--on-behalf-of`. */
  readonly bytes: Uint8Array;
  readonly address: string;
}

export async function actorOf(context: Context): Promise<Actor> {
  const chain = await context.chain();
  const { name } = context.keystore.show(context.fromName());
  context.assertUsable(name, chain);
  const { address: bytes } = context.party(context.options.onBehalfOf ?? name, chain.prefix);
  return { chain, name, bytes, address: context.spelled(bytes, chain.prefix).address };
}

/** The actor for the library's steps. The command prints the result. */
export async function userOf(context: Context): Promise<Caller> {
  const actor = await actorOf(context);
  return {
    ...actor,
    async secretKey() {
      assertOwnBehalf(context);
      return (await context.unlock(actor.name)).secretKey;
    },
    send: (work) => act(context, { actor, ...work, isAnsweredLater: true }),
  };
}

/** Returns the transaction's result, or undefined if no block was awaited. */
export async function act(
  context: Context,
  action: {
    readonly actor: Actor;
    readonly messages: readonly Any[];
    readonly finish?: Submission["finish"];
    /** What leaves the account besides the fee. */
    readonly spent?: readonly Coin[];
    /** Changes to validators, which may need a halt warning. */
    readonly changes?: readonly StakeChange[];
    /** Preview lines, for when the messages alone do not describe the action. */
    readonly doing?: readonly string[];
    /** What becomes public besides the fee and the memo; by default, everything. */
    readonly shown?: string;
    /** The caller prints the result itself after the transaction is in a block. */
    readonly isAnsweredLater?: boolean;
  },
): Promise<FoundTx | undefined> {
  const { actor, messages, spent = [], shown = "all of this", isAnsweredLater = false } = action;
  const { chain, name } = actor;
  const from = context.keystore.show(name);
  const drafted = await draftTx(context, { from, chain, messages, spent });
  const amount = (coin: Coin): string => bothFromAmount(coin, chain.denominations);
  const doing = action.doing ?? messages.map((message) => wordsOf(message, { amount }));
  const preview = [
    ...previewOf(context, { chain, from, drafted, doing, shown }),
    ...(await haltWarning(context, { actor, changes: action.changes ?? [] })),
  ];
  return submitTx(context, {
    from: name,
    chain,
    drafted,
    preview,
    isAnsweredLater,
    finish: action.finish,
  });
}

/** `pyralog shield deposit AMOUNT`: coins of a public account become a note of the same key. */
import { proveDeposit } from "@pyralog/sdk/shield";
import { bothFromAmount } from "@pyralog/sdk/text";
import { assertHolds } from "@pyralog/sdk/tx";
import type { Context } from "../context.ts";
import { act, actorOf } from "../tx/act.ts";
import { shieldedPerson } from "./person.ts";
import { shieldedCoin } from "./send.ts";

export async function depositShielded(context: Context, text: string): Promise<void> {
  const actor = await actorOf(context);
  const { chain } = actor;
  const coin = shieldedCoin(text, actor);
  await assertHolds(context, { chain, from: context.keystore.show(actor.name), spent: [coin] });
  const person = await shieldedPerson(context);
  context.output.say("The proof comes first, and then what the deposit costs.");
  const message = await proveDeposit(context, {
    person,
    depositor: actor.bytes,
    amount: coin.amount,
  });
  await act(context, {
    actor,
    messages: [message],
    spent: [coin],
    doing: [`pays ${bothFromAmount(coin, chain.denominations)} into the shielded pool`],
    shown: "your address, the amount (not what becomes of it)",
  });
}

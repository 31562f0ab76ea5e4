/** Checks before the two signed operations that move coins. */
import { ClientError, fetchContract, type Chain } from "#client";
import { CommandError, type CallContext, type Party } from "#context";
import { refuseLostRecipient } from "#tx";
import { holdingsOf, olderHoldings, type Holdings } from "./holdings.ts";
import type { RollupPerson } from "./person.ts";

/** @throws CommandError `RECIPIENT_CANNOT_PAY`, also for a contract, which cannot sign */
export async function refuseRollupRecipient(
  context: CallContext,
  { to, chain }: { readonly to: Party; readonly chain: Chain },
): Promise<void> {
  await refuseLostRecipient(context, { to, chain });
  if (to.name !== undefined) return;
  const found = await fetchContract(context.rpc, to.address).catch((error: unknown) => {
    if (error instanceof ClientError && /unknown query/i.test(error.message)) return undefined;
    throw error;
  });
  // Code that begins with 0xef is the delegation of an account that has a key (EIP-7702).
  if ((found?.code[0] ?? 0xef) === 0xef) return;
  const { address } = context.spelled(to.address, chain.prefix);
  throw new CommandError({
    code: "RECIPIENT_CANNOT_PAY",
    message:
      `${address} is a contract, which cannot spend coins inside a rollup; ` +
      "withdraw them, and pay it with `pyralog tx send`",
    facts: { address },
  });
}

/** Switches to the newest open rollup in which the person holds the amount, if there is one. */
export async function holderOf(
  context: CallContext,
  { person, amount }: { readonly person: RollupPerson; readonly amount: bigint },
): Promise<RollupPerson> {
  const { rollup, key } = person;
  const covers = (one: Holdings): boolean =>
    !one.rollup.view.rollup.frozen && one.balance + one.queued >= amount;
  if (covers(await holdingsOf(rollup, key.address))) return person;
  const older = (await olderHoldings(context, { rollup, owner: key.address })).find(covers);
  return older === undefined ? person : { ...person, rollup: older.rollup };
}

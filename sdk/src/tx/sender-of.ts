import type { CallContext } from "#context";
import { Account } from "./account.ts";
import { accountOf } from "./granters.ts";
import { assertAccount, type Sending } from "./transact.ts";

/** The account that a call acts for, with the chain's prefix, which `from.address` may lack. */
export async function senderOf(
  context: CallContext,
  { from }: Pick<Sending, "from">,
): Promise<string> {
  assertAccount(from);
  const { onBehalfOf } = context.options;
  if (onBehalfOf !== undefined) return accountOf(context, onBehalfOf);
  return context.spelled(Account.bytesOf(from), (await context.chain()).prefix).address;
}

import { addressFromText } from "#text";
import type { CallContext, Party } from "./call-context.ts";
import { usage } from "./command-error.ts";
import { refuseSecrets } from "./refuse-secrets.ts";

/** Checks for secrets first, so that an error never echoes one passed as an address. */
export async function partyOf(
  context: CallContext,
  { address, prefix }: { readonly address: string; readonly prefix: string },
): Promise<Party> {
  // Callers in plain JavaScript may pass an account, or nothing.
  if (typeof address !== "string") throw usage("an address is a string, such as `account.address`");
  await refuseSecrets(context, { texts: [address], place: "argument" });
  return { address: addressFromText(address, prefix), name: undefined };
}

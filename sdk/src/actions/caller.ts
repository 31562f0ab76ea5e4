import { bytesFromBech32 } from "@pyralog/chain/crypto";
import type { Chain, FoundTx } from "#client";
import { usage, type CallContext } from "#context";
import { Account, transact, senderOf, type Sending, type Work } from "#tx";

/** Who takes a step that needs a secret, or goes on after its transaction: a user or a program. */
export interface Caller<Found = FoundTx | undefined> {
  readonly chain: Chain;
  /** For messages. */
  readonly name: string;
  readonly bytes: Uint8Array;
  readonly address: string;
  secretKey(): Promise<Uint8Array>;
  /** Returns undefined after a dry run. `doing` and `shown` are for a person's preview. */
  send(
    work: Work & { readonly doing?: readonly string[]; readonly shown?: string },
  ): Promise<Found>;
}

export async function callerOf(context: CallContext, sending: Sending): Promise<Caller<FoundTx>> {
  const address = await senderOf(context, sending);
  return {
    chain: await context.chain(),
    name: address,
    bytes: bytesFromBech32(address).bytes,
    address,
    secretKey() {
      assertOwnBehalf(context);
      return Promise.resolve(Account.keyOf(sending.from).secretKey);
    },
    send: (work) => transact(context, { ...sending, ...work }),
  };
}

/** What a grantee encrypted with its own key, the granter could never read. */
export function assertOwnBehalf({ options }: Pick<CallContext, "options">): void {
  if (options.onBehalfOf === undefined) return;
  throw usage("this step needs the account's own secret key; leave out --on-behalf-of");
}

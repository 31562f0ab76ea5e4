/** The accounts that stand behind a signer: the one that pays its fee, and the one it acts for. */
import { authz, type Any } from "@pyralog/chain/codec";
import { partyOf, usage, type CallContext } from "#context";

/** The bech32 address of a key's name, `pyr1…` or `0x…`. */
export async function accountOf(context: CallContext, text: string): Promise<string> {
  const { prefix } = await context.chain();
  const { address } = context.keystore.has(text)
    ? context.keystore.show(text)
    : await partyOf(context, { address: text, prefix });
  return context.spelled(address, prefix).address;
}

export interface Granters {
  readonly feeGranter: string | undefined;
  readonly onBehalfOf: string | undefined;
}

export async function grantersOf(context: CallContext): Promise<Granters> {
  const { options } = context;
  const [feeGranter, onBehalfOf] = await Promise.all(
    [options.feeGranter, options.onBehalfOf].map(async (text) =>
      text === undefined ? undefined : await accountOf(context, text),
    ),
  );
  return { feeGranter, onBehalfOf };
}

export function execMessage(grantee: string, msgs: readonly Any[]): Any {
  const { msgExecWire: wire } = authz;
  return { typeUrl: `/${wire.name}`, value: wire.encode({ grantee, msgs }) };
}

/** For whatever is not an ordinary transaction of an account. @throws CommandError `USAGE` */
export function refuseGranters({ options }: Pick<CallContext, "options">): void {
  if (options.feeGranter === undefined && options.onBehalfOf === undefined) return;
  throw usage(
    "Ethereum transactions, private payments and rollup operations pay their own fee and act " +
      "for nobody else; leave out --fee-granter and --on-behalf-of",
  );
}

/** Rejects recipients that could never spend the coins. */
import { equalBytes } from "@pyralog/chain/base";
import { fetchAccount, fetchValidatorAddresses, type Chain } from "#client";
import { CommandError, type CallContext, type Party } from "#context";

/** @throws CommandError `RECIPIENT_CANNOT_PAY`. The user's own keys are always accepted. */
export async function refuseLostRecipient(
  context: CallContext,
  { to, chain }: { readonly to: Party; readonly chain: Chain },
): Promise<void> {
  if (to.name !== undefined) return;
  const { address } = context.spelled(to.address, chain.prefix);
  const reason = isReserved(to.address)
    ? "nobody has its key"
    : await reasonOnChain(context, { to: to.address, address });
  if (reason === undefined) return;
  throw new CommandError({
    code: "RECIPIENT_CANNOT_PAY",
    message: `what is sent to ${address} is lost: ${reason}; ask the recipient for an address`,
    facts: { address },
  });
}

/**
 * Matches 0x0…0, 0x0…dEaD and the like: finding a key for an address with 16 leading zero bytes
 * takes 2^128 attempts. Such a recipient usually means that a script lost the real address.
 */
function isReserved(address: Uint8Array): boolean {
  return address.subarray(0, 16).every((byte) => byte === 0);
}

async function reasonOnChain(
  { rpc }: CallContext,
  { to, address }: { readonly to: Uint8Array; readonly address: string },
): Promise<string | undefined> {
  const [account, validators] = await Promise.all([
    fetchAccount(rpc, address),
    fetchValidatorAddresses(rpc),
  ]);
  if (account?.type.endsWith(".ModuleAccount") === true) {
    return "it is an account of the chain itself";
  }
  return validators.some((validator) => equalBytes(validator, to))
    ? "it names a validator's key, which signs blocks and never payments"
    : undefined;
}

/** The two accounts of a grant. */
import { equalBytes } from "@pyralog/chain/base";
import {
  QueryError,
  refusals,
  TxError,
  type AccountKeeper,
  type Addresses,
  type MessageType,
  type QueryContext,
} from "@pyralog/chain/execution";
import type { Address } from "@pyralog/chain/types";
import { authzRefusals } from "./refusals.ts";

export interface GrantServices {
  readonly accounts: AccountKeeper;
  /** Whether the address is a module account's. */
  readonly isBlocked: (address: Address) => boolean;
  /** Looks up one of the chain's message types by its URL. */
  readonly messageType: (typeUrl: string) => Pick<MessageType, "isNestable"> | undefined;
}

export interface Parties {
  readonly granter: Address;
  readonly grantee: Address;
}

export type PartiesText = Readonly<Record<keyof Parties, string>>;

export interface Parsing {
  readonly addresses: Addresses;
  readonly services: GrantServices;
}

/** @throws TxError */
export function parseParties(text: PartiesText, parsing: Parsing): Parties {
  const granter = parseParty(text.granter, { ...parsing, role: "granter" });
  const grantee = parseParty(text.grantee, { ...parsing, role: "grantee" });
  if (equalBytes(granter, grantee)) throw new TxError(authzRefusals.GRANTEE_IS_GRANTER);
  return { granter, grantee };
}

/**
 * Refuses module accounts. A grantee of the governance account could spend depositors' coins and
 * change parameters inside a block, without the checks that follow a proposal's messages.
 */
export function parseParty(text: string, parsing: Parsing & { readonly role: string }): Address {
  const { addresses, services, role } = parsing;
  const address = addresses.require(text, role);
  if (!services.isBlocked(address)) return address;
  throw new TxError(refusals.UNAUTHORIZED, `the module account ${text} cannot be a ${role}`);
}

export function partiesToText({ granter, grantee }: Parties, addresses: Addresses): PartiesText {
  return { granter: addresses.text(granter), grantee: addresses.text(grantee) };
}

/** @throws QueryError `InvalidArgument` */
export function queriedAddress({ block }: QueryContext, text: string): Address {
  const parsed = block.addresses.parse(text);
  if (parsed.kind === "ok") return parsed.value;
  throw new QueryError("InvalidArgument", `invalid address: ${parsed.error}`);
}

/** `client.grants()`. Addresses are `pyr1…` or `0x…`. */
import type { Any } from "@pyralog/chain/codec";
import type { Sending } from "#actions";
import { fetchValidators, type Rpc } from "#client";
import { contextOf, type CallContext } from "#context";
import { accountOf, findOperator, receiptOf, transact, senderOf, type Receipt } from "#tx";
import { anyFromJson, knownType } from "#words";
import * as build from "./messages.ts";
import { fetchAllowances, fetchGrants, type Allowance, type Grant } from "./queries.ts";

type ToGrantee = Sending & { readonly grantee: string };

export interface Grants {
  /** The grants that the account has given, then those that it has received. */
  list(address: string): Promise<readonly Grant[]>;
  /** Replaces an earlier grant of the same permission. */
  grant(request: ToGrantee & build.GrantTerms): Promise<Receipt>;
  revoke(request: ToGrantee & { readonly permission: string }): Promise<Receipt>;
  /** Sends a granter's messages, in protobuf's JSON form. Other calls take `onBehalfOf`. */
  execute(
    request: Sending & { readonly onBehalfOf: string; readonly messages: readonly object[] },
  ): Promise<Receipt>;
  /** The fee allowances that the account has given, then those that it has received. */
  allowances(address: string): Promise<readonly Allowance[]>;
  /** Pays the fees of the grantee's calls that name `from` as their `feeGranter`. */
  grantFees(request: ToGrantee & build.AllowanceTerms): Promise<Receipt>;
  revokeFees(request: ToGrantee): Promise<Receipt>;
}

type Build = (parties: build.Parties, context: CallContext) => Promise<readonly Any[]> | Any[];

export function openGrants(rpc: Rpc): Grants {
  const send = async (request: ToGrantee, messagesOf: Build): Promise<Receipt> => {
    const context = contextOf(rpc, request);
    const granter = await senderOf(context, request);
    const grantee = await accountOf(context, request.grantee);
    const messages = await messagesOf({ granter, grantee }, context);
    return receiptOf(await transact(context, { ...request, messages, spent: [] }));
  };
  return {
    list: async (address) => fetchGrants(rpc, await accountOf(contextOf(rpc), address)),
    grant: (request) =>
      send(request, async (parties, context) =>
        build.grantMessages(parties, await withAddresses(context, request)),
      ),
    revoke: (request) =>
      send(request, (parties) =>
        build.revokeMessages(rpc, { ...parties, permission: request.permission }),
      ),
    async execute(request) {
      const messages = request.messages.map((json, index) =>
        anyFromJson({ json, known: knownType, path: `messages[${index}]` }),
      );
      const work = { ...request, messages, spent: [] };
      return receiptOf(await transact(contextOf(rpc, request), work));
    },
    allowances: async (address) => fetchAllowances(rpc, await accountOf(contextOf(rpc), address)),
    grantFees: (request) => send(request, (parties) => [build.allowanceMessage(parties, request)]),
    revokeFees: (request) => send(request, (parties) => [build.revokeAllowanceMessage(parties)]),
  };
}

/** Resolves the lists: recipients by address or key name, validators by address or name. */
export async function withAddresses(
  context: CallContext,
  terms: build.GrantTerms,
): Promise<build.GrantTerms> {
  const resolve = async (text: string): Promise<string> => {
    if (terms.permission === "send") return accountOf(context, text);
    const entries = (await fetchValidators(context.rpc)).map((validator) => ({
      name: validator.description.moniker,
      operator: validator.operatorAddress,
    }));
    const chain = await context.chain();
    return findOperator(context, { noun: "validator", text, entries, chain }).operator;
  };
  const [allow, deny] = await Promise.all(
    [terms.allow, terms.deny].map((texts = []) => Promise.all(texts.map(resolve))),
  );
  return { ...terms, allow, deny };
}

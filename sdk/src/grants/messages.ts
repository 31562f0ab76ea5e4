/** Builds the messages that grant and revoke. Addresses are in the chain's own spelling. */
import { authz, feegrant, type Any, type CoinMessage } from "@pyralog/chain/codec";
import { anyOf } from "#actions";
import type { Rpc } from "#client";
import { usage } from "#context";
import { assertAmount, pyr } from "#text";
import { fetchGrants } from "./queries.ts";

export interface Parties {
  readonly granter: string;
  readonly grantee: string;
}

/** Amounts are in apyr. */
export interface GrantTerms {
  /** `vote`, `send`, `delegate`, `undelegate`, `redelegate`, `withdraw`, or a type URL. */
  readonly permission: string;
  /** The total that may be sent or staked. `send` needs one. */
  readonly limit?: bigint | undefined;
  /** The only recipients, or validators. */
  readonly allow?: readonly string[] | undefined;
  /** The excluded validators. */
  readonly deny?: readonly string[] | undefined;
  readonly expires?: Date | undefined;
}

/** Amounts are in apyr. */
export interface AllowanceTerms {
  /** The total of fees; unlimited if absent. */
  readonly limit?: bigint | undefined;
  readonly period?: { readonly seconds: number; readonly limit: bigint } | undefined;
  /** Named as `GrantTerms.permission`, or `exec` for what is sent on another's behalf. */
  readonly messages?: readonly string[] | undefined;
  readonly expires?: Date | undefined;
}

const stakeActions: ReadonlyMap<string, number> = new Map([
  ["delegate", authz.stakeAction.delegate],
  ["undelegate", authz.stakeAction.undelegate],
  ["redelegate", authz.stakeAction.redelegate],
]);

const namedTypes: ReadonlyMap<string, readonly string[]> = new Map([
  ["vote", ["/cosmos.gov.v1.MsgVote", "/cosmos.gov.v1.MsgVoteWeighted"]],
  ["send", ["/cosmos.bank.v1beta1.MsgSend"]],
  ...Array.from(stakeActions, ([name, action]): [string, string[]] => [
    name,
    [authz.stakeMessages.get(action) ?? ""],
  ]),
  ["withdraw", ["/cosmos.distribution.v1beta1.MsgWithdrawDelegatorReward"]],
]);

/** @throws CommandError `USAGE` if the permission has no use for a given term. */
export function grantMessages(parties: Parties, terms: GrantTerms): readonly Any[] {
  const expiration = timestampOf(terms.expires);
  return authorizationsOf(terms).map((authorization) =>
    anyOf(authz.msgGrantWire, { ...parties, grant: { authorization, expiration } }),
  );
}

function authorizationsOf(terms: GrantTerms): readonly Any[] {
  const { permission, limit, allow = [], deny = [] } = terms;
  const authorizationType = stakeActions.get(permission);
  if (authorizationType !== undefined) {
    const [maxTokens] = coinsOf(limit);
    const lists = { allowList: validatorsOf(allow), denyList: validatorsOf(deny) };
    return [anyOf(authz.stakeWire, { maxTokens, ...lists, authorizationType })];
  }
  if (permission === "send") {
    if (limit === undefined) throw usage("a grant to send needs a limit");
    if (deny.length > 0) throw usage("a grant to send can allow recipients, but not deny them");
    return [anyOf(authz.sendWire, { spendLimit: coinsOf(limit), allowList: allow })];
  }
  const types = typeUrlsOf(permission);
  if (limit !== undefined || allow.length + deny.length > 0) {
    throw usage("only send, delegate, undelegate and redelegate take a limit or a list");
  }
  return types.map((msg) => anyOf(authz.genericWire, { msg }));
}

/** Revokes those of the permission's types that are granted. @throws CommandError `USAGE` */
export async function revokeMessages(
  rpc: Rpc,
  { permission, ...parties }: Parties & { readonly permission: string },
): Promise<readonly Any[]> {
  const types = typeUrlsOf(permission);
  const granted = (await fetchGrants(rpc, parties.granter)).filter(
    ({ grantee, typeUrl }) => grantee === parties.grantee && types.includes(typeUrl),
  );
  if (granted.length === 0) throw usage(`${parties.grantee} has no grant of ${permission}`);
  return granted.map(({ typeUrl }) =>
    anyOf(authz.msgRevokeWire, { ...parties, msgTypeUrl: typeUrl }),
  );
}

export function allowanceMessage(parties: Parties, terms: AllowanceTerms): Any {
  const { limit, period, messages, expires } = terms;
  const basic = { spendLimit: coinsOf(limit), expiration: timestampOf(expires) };
  const inner =
    period === undefined
      ? anyOf(feegrant.basicWire, basic)
      : anyOf(feegrant.periodicWire, {
          ...feegrant.periodicWire.empty(),
          basic,
          period: durationOf(period.seconds),
          periodSpendLimit: coinsOf(period.limit),
        });
  const allowedMessages = messages?.flatMap((name) =>
    name === "exec" ? [`/${authz.msgExecWire.name}`] : typeUrlsOf(name),
  );
  const allowance =
    allowedMessages === undefined
      ? inner
      : anyOf(feegrant.allowedMsgWire, { allowance: inner, allowedMessages });
  return anyOf(feegrant.msgGrantWire, { ...parties, allowance });
}

export function revokeAllowanceMessage(parties: Parties): Any {
  return anyOf(feegrant.msgRevokeWire, parties);
}

function typeUrlsOf(permission: string): readonly string[] {
  const types = namedTypes.get(permission) ?? (/^\/[\w.]+$/.test(permission) && [permission]);
  if (types !== false) return types;
  const names = [...namedTypes.keys()].join(", ");
  throw usage(`write one of ${names}, or a message type such as /cosmos.gov.v1.MsgDeposit`);
}

function validatorsOf(address: readonly string[]): { address: readonly string[] } | undefined {
  return address.length === 0 ? undefined : { address };
}

function coinsOf(amount: bigint | undefined): readonly CoinMessage[] {
  if (amount === undefined) return [];
  assertAmount(amount);
  return [{ denom: pyr.base, amount: amount.toString() }];
}

function durationOf(seconds: number): { seconds: bigint; nanos: number } {
  if (Number.isSafeInteger(seconds) && seconds > 0) return { seconds: BigInt(seconds), nanos: 0 };
  throw usage("a period is a whole number of seconds");
}

function timestampOf(date: Date | undefined): { seconds: bigint; nanos: number } | undefined {
  if (date === undefined) return undefined;
  if (!(date instanceof Date && date.getTime() > 0)) throw usage("`expires` is a future Date");
  return { seconds: BigInt(Math.floor(date.getTime() / 1000)), nanos: 0 };
}

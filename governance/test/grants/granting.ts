/** The messages of authz and feegrant, encoded by cosmjs-types. */
import assert from "node:assert/strict";
import type { TxResult } from "@pyralog/chain/types";
import { coins, type AnyMessage, type Person } from "@pyralog/testnet/kit";
import { GenericAuthorization } from "cosmjs-types/cosmos/authz/v1beta1/authz";
import { MsgExec, MsgGrant, MsgRevoke } from "cosmjs-types/cosmos/authz/v1beta1/tx";
import { SendAuthorization } from "cosmjs-types/cosmos/bank/v1beta1/authz";
import {
  AllowedMsgAllowance,
  BasicAllowance,
  PeriodicAllowance,
} from "cosmjs-types/cosmos/feegrant/v1beta1/feegrant";
import { MsgGrantAllowance, MsgRevokeAllowance } from "cosmjs-types/cosmos/feegrant/v1beta1/tx";
import { anyOf } from "../a-staked-chain.ts";

export const sendUrl = "/cosmos.bank.v1beta1.MsgSend";

type Party = Pick<Person, "address">;
type Pair = readonly [granter: Party, grantee: Party];

const partiesOf = ([granter, grantee]: Pair): { granter: string; grantee: string } => ({
  granter: granter.address,
  grantee: grantee.address,
});

const at = (seconds: bigint | undefined): { expiration?: { seconds: bigint; nanos: number } } =>
  seconds === undefined ? {} : { expiration: { seconds, nanos: 0 } };

export const generic = (msg: string): AnyMessage => anyOf(GenericAuthorization, { msg });

export function sendLimit(amount: bigint, allowList: string[] = []): AnyMessage {
  return anyOf(SendAuthorization, { spendLimit: coins(amount), allowList });
}

export function grant(pair: Pair, terms: AnyMessage & { until?: bigint }): AnyMessage {
  return anyOf(MsgGrant, {
    ...partiesOf(pair),
    grant: { authorization: terms, ...at(terms.until) },
  });
}

export function revoke(pair: Pair, msgTypeUrl: string): AnyMessage {
  return anyOf(MsgRevoke, { ...partiesOf(pair), msgTypeUrl });
}

export function exec(grantee: Party, ...msgs: AnyMessage[]): AnyMessage {
  return anyOf(MsgExec, { grantee: grantee.address, msgs });
}

export function basic(limit?: bigint, until?: bigint): AnyMessage {
  return anyOf(BasicAllowance, {
    spendLimit: limit === undefined ? [] : coins(limit),
    ...at(until),
  });
}

export function periodic(terms: { each: bigint; seconds: bigint; total?: bigint }): AnyMessage {
  return anyOf(PeriodicAllowance, {
    basic: { spendLimit: terms.total === undefined ? [] : coins(terms.total) },
    period: { seconds: terms.seconds, nanos: 0 },
    periodSpendLimit: coins(terms.each),
  });
}

export function only(allowedMessages: string[], allowance = basic()): AnyMessage {
  return anyOf(AllowedMsgAllowance, { allowance, allowedMessages });
}

export function allow(pair: Pair, allowance: AnyMessage): AnyMessage {
  return anyOf(MsgGrantAllowance, { ...partiesOf(pair), allowance });
}

export const disallow = (pair: Pair): AnyMessage => anyOf(MsgRevokeAllowance, partiesOf(pair));

type Outcome = Pick<TxResult, "code" | "codespace" | "log"> | undefined;

export function succeeds(result: Outcome): void {
  assert.equal(result?.code, 0, result?.log);
}

/** `expected` is matched against `codespace/code log`. */
export function fails(result: Outcome, expected: RegExp): void {
  assert.match(`${result?.codespace}/${result?.code} ${result?.log}`, expected);
}

/** The grants and allowances that an account has given or received. */
import { authz, feegrant, msgSendWire, type CoinMessage } from "@pyralog/chain/codec";
import { allPages, queryApp, type Rpc } from "#client";
import { displayFromAmount, pyr } from "#text";
import { allowanceWords, authorizationWords, unpack, type Speaker } from "#words";

interface Given {
  readonly granter: string;
  readonly grantee: string;
  /** What is left of the total, in apyr; undefined if there is no limit. */
  readonly limit: bigint | undefined;
  readonly expires: Date | undefined;
  /** All of its terms, in words. */
  readonly description: string;
}

export interface Grant extends Given {
  readonly typeUrl: string;
}

export interface Allowance extends Given {
  /** Empty if it pays for every message type. */
  readonly typeUrls: readonly string[];
  readonly period: { readonly seconds: number; readonly limit: bigint } | undefined;
}

const speaker: Speaker = { amount: (coin) => displayFromAmount(coin, [pyr]) };

export async function fetchGrants(rpc: Rpc, address: string): Promise<readonly Grant[]> {
  const lists = (["GranterGrants", "GranteeGrants"] as const).map((name) =>
    allPages(async (page) => {
      const { grants: items, pagination } = await queryApp(rpc, {
        path: `/cosmos.authz.v1beta1.Query/${name}`,
        // Both requests have the address in their first field.
        method: authz.queryWires.GranterGrants,
        request: { granter: address, pagination: page },
      });
      return { items, pagination };
    }),
  );
  return (await Promise.all(lists)).flat().map(grantFrom);
}

export async function fetchAllowances(rpc: Rpc, address: string): Promise<readonly Allowance[]> {
  const lists = (["AllowancesByGranter", "Allowances"] as const).map((name) =>
    allPages(async (page) => {
      const { allowances: items, pagination } = await queryApp(rpc, {
        path: `/cosmos.feegrant.v1beta1.Query/${name}`,
        // Both requests have the address in their first field.
        method: feegrant.queryWires.AllowancesByGranter,
        request: { granter: address, pagination: page },
      });
      return { items, pagination };
    }),
  );
  return (await Promise.all(lists)).flat().map(allowanceFrom);
}

function grantFrom(wire: authz.GrantAuthorization): Grant {
  const { granter, grantee, authorization, expiration } = wire;
  const stake = unpack(authz.stakeWire, authorization);
  const staked = stake && authz.stakeMessages.get(stake.authorizationType);
  const typeUrl = unpack(authz.genericWire, authorization)?.msg ?? staked ?? `/${msgSendWire.name}`;
  const sent = unpack(authz.sendWire, authorization)?.spendLimit;
  const limit = limitOf(stake?.maxTokens === undefined ? sent : [stake.maxTokens]);
  const description = authorizationWords(wire, speaker);
  return { granter, grantee, typeUrl, limit, expires: dateOf(expiration), description };
}

function allowanceFrom({ granter, grantee, allowance }: feegrant.Grant): Allowance {
  const filtered = unpack(feegrant.allowedMsgWire, allowance);
  const inner = filtered?.allowance ?? allowance;
  const periodic = unpack(feegrant.periodicWire, inner);
  const basic = periodic?.basic ?? unpack(feegrant.basicWire, inner);
  return {
    granter,
    grantee,
    typeUrls: filtered?.allowedMessages ?? [],
    limit: limitOf(basic?.spendLimit),
    period: periodic && {
      seconds: Number(periodic.period.seconds),
      limit: limitOf(periodic.periodSpendLimit) ?? 0n,
    },
    expires: dateOf(basic?.expiration),
    description: allowanceWords(allowance, speaker),
  };
}

function limitOf(coins: readonly CoinMessage[] = []): bigint | undefined {
  if (coins.length === 0) return undefined;
  return BigInt(coins.find(({ denom }) => denom === pyr.base)?.amount ?? 0);
}

function dateOf(time: authz.Grant["expiration"]): Date | undefined {
  return time && new Date(Number(time.seconds) * 1000 + Math.floor(time.nanos / 1e6));
}

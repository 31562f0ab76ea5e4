import { stakingQueryWires, type StakingValidatorMessage } from "@pyralog/chain/codec";
import { distributionWires } from "@pyralog/governance/distribution";
import { stakingWires } from "@pyralog/governance/staking";
import { allPages } from "../all-pages.ts";
import { queryApp } from "../query-app.ts";
import type { Rpc } from "../rpc.ts";

const staking = (method: string): string => `/cosmos.staking.v1beta1.Query/${method}`;
const distribution = (method: string): string => `/cosmos.distribution.v1beta1.Query/${method}`;

export function fetchValidators(rpc: Rpc): Promise<readonly StakingValidatorMessage[]> {
  return allPages(async (page) => {
    const { validators: items, pagination } = await queryApp(rpc, {
      path: staking("Validators"),
      method: stakingQueryWires.Validators,
      request: { status: "", pagination: page },
    });
    return { items, pagination };
  });
}

export interface Position {
  readonly validator: string;
  readonly amount: bigint;
}

export async function fetchDelegations(rpc: Rpc, delegator: string): Promise<readonly Position[]> {
  const responses = await allPages(async (page) => {
    const { delegationResponses: items, pagination } = await queryApp(rpc, {
      path: staking("DelegatorDelegations"),
      method: stakingQueryWires.DelegatorDelegations,
      request: { delegatorAddr: delegator, pagination: page },
    });
    return { items, pagination };
  });
  return responses.map(({ delegation, balance }) => ({
    validator: delegation.validatorAddress,
    amount: BigInt(balance.amount),
  }));
}

export interface Leaving extends Position {
  readonly creationHeight: bigint;
  /** Seconds since 1970. */
  readonly until: bigint;
}

export async function fetchUnbondings(rpc: Rpc, delegator: string): Promise<readonly Leaving[]> {
  const unbondings = await allPages(async (page) => {
    const { unbondingResponses: items, pagination } = await queryApp(rpc, {
      path: staking("DelegatorUnbondingDelegations"),
      method: stakingWires.laterQueryWires.DelegatorUnbondingDelegations,
      request: { delegatorAddr: delegator, pagination: page },
    });
    return { items, pagination };
  });
  return unbondings.flatMap(({ validatorAddress: validator, entries }) =>
    entries.map(({ balance, creationHeight, completionTime }) => ({
      validator,
      amount: BigInt(balance),
      creationHeight,
      until: completionTime.seconds,
    })),
  );
}

/** Rewards by validator, in whole base units of the staking token. */
export async function fetchRewards(rpc: Rpc, delegator: string): Promise<readonly Position[]> {
  const { rewards } = await queryApp(rpc, {
    path: distribution("DelegationTotalRewards"),
    method: distributionWires.queryWires.DelegationTotalRewards,
    request: { delegatorAddress: delegator },
  });
  return rewards.map(({ validatorAddress: validator, reward }) => ({
    validator,
    amount: reward.reduce((sum, { amount }) => sum + BigInt(amount), 0n) / 10n ** 18n,
  }));
}

export async function fetchCommission(rpc: Rpc, validator: string): Promise<bigint> {
  const { commission } = await queryApp(rpc, {
    path: distribution("ValidatorCommission"),
    method: distributionWires.queryWires.ValidatorCommission,
    request: { validatorAddress: validator },
  });
  const sum = commission.commission.reduce((all, { amount }) => all + BigInt(amount), 0n);
  return sum / 10n ** 18n;
}

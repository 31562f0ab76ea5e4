/** Validators as a delegator compares them. */
import { emptyBytes, hexFromBytes, textFromBytes } from "@pyralog/chain/base";
import {
  bondStatus,
  keyWire,
  stakingQueryWires,
  type StakingValidatorMessage,
} from "@pyralog/chain/codec";
import { bytesFromBech32, ed25519Address } from "@pyralog/chain/crypto";
import { distributionWires } from "@pyralog/governance/distribution";
import { mintWires } from "@pyralog/governance/mint";
import { ClientError, fetchValidators, queryApp, type Rpc } from "#client";
import { bech32FromAddress } from "#text";

export interface Validator {
  /** `pyrvaloper1…` */
  readonly operator: string;
  /** The operator's account, `pyr1…`. */
  readonly account: string;
  /** In upper-case hex, as blocks name their signers. */
  readonly consensusAddress: string;
  /** The operator's own words, like the next four. Names are not unique. */
  readonly name: string;
  readonly website: string;
  readonly details: string;
  readonly identity: string;
  readonly securityContact: string;
  /** Only a bonded validator signs blocks and earns. */
  readonly status: "bonded" | "unbonding" | "unbonded" | "jailed";
  readonly stake: bigint;
  /** Fractions, like `yield`: 0.05 is 5 %. */
  readonly commission: number;
  readonly commissionMax: number;
  /** The most that the commission may rise in a day. */
  readonly commissionStep: number;
  /** A delegator's yearly reward at today's inflation and stake, after commission, without fees. */
  readonly yield: number;
}

export interface StakingTerms {
  readonly bonded: bigint;
  /** As `Validator.yield`, before commission. */
  readonly yield: number;
  readonly unbondingSeconds: number;
  readonly validatorsMax: number;
}

const one = 10n ** 18n;
const statuses: ReadonlyMap<number, Validator["status"]> = new Map([
  [bondStatus.bonded, "bonded"],
  [bondStatus.unbonding, "unbonding"],
]);

/** By stake, the largest first. */
export async function listValidators(rpc: Rpc): Promise<readonly Validator[]> {
  const [messages, rewards] = await Promise.all([fetchValidators(rpc), fetchYearlyRewards(rpc)]);
  const gross = ratioOf(rewards, bondedStakeOf(messages));
  return messages
    .map((message) => validatorFrom(message, gross))
    .toSorted((first, second) => Number(second.stake - first.stake));
}

export async function fetchStakingTerms(rpc: Rpc): Promise<StakingTerms> {
  const path = "/cosmos.staking.v1beta1.Query/Params";
  const [{ params }, messages, rewards] = await Promise.all([
    queryApp(rpc, { path, method: stakingQueryWires.Params, request: {} }),
    fetchValidators(rpc),
    fetchYearlyRewards(rpc),
  ]);
  const bonded = bondedStakeOf(messages);
  return {
    bonded,
    yield: ratioOf(rewards, bonded),
    unbondingSeconds: Number(params.unbondingTime.seconds),
    validatorsMax: params.maxValidators,
  };
}

export function bondedStakeOf(validators: readonly StakingValidatorMessage[]): bigint {
  return validators
    .filter(({ status }) => status === bondStatus.bonded)
    .reduce((sum, { tokens }) => sum + BigInt(tokens), 0n);
}

export function statusOf({ jailed, status }: StakingValidatorMessage): Validator["status"] {
  return jailed ? "jailed" : (statuses.get(status) ?? "unbonded");
}

export function consensusAddressOf({ consensusPubkey: key }: StakingValidatorMessage): string {
  const address = key === undefined ? emptyBytes : ed25519Address(keyWire.decode(key.value).key);
  return hexFromBytes(address).toUpperCase();
}

function validatorFrom(message: StakingValidatorMessage, gross: number): Validator {
  const { operatorAddress: operator, description } = message;
  const { moniker: name, ...profile } = description;
  const { rate, maxRate, maxChangeRate } = message.commission.commissionRates;
  const { prefix, bytes } = bytesFromBech32(operator);
  const [status, commission] = [statusOf(message), ratioOf(BigInt(rate), one)];
  return {
    operator,
    account: bech32FromAddress(bytes, prefix.replace(/valoper$/, "")),
    consensusAddress: consensusAddressOf(message),
    name,
    ...profile,
    status,
    stake: BigInt(message.tokens),
    commission,
    commissionMax: ratioOf(BigInt(maxRate), one),
    commissionStep: ratioOf(BigInt(maxChangeRate), one),
    yield: status === "bonded" ? gross * (1 - commission) : 0,
  };
}

/** What a year mints, less the community's share. A chain of the first release mints nothing. */
async function fetchYearlyRewards(rpc: Rpc): Promise<bigint> {
  try {
    const [{ annualProvisions }, { params }] = await Promise.all([
      queryApp(rpc, {
        path: "/cosmos.mint.v1beta1.Query/AnnualProvisions",
        method: mintWires.queryWires.AnnualProvisions,
        request: {},
      }),
      queryApp(rpc, {
        path: "/cosmos.distribution.v1beta1.Query/Params",
        method: distributionWires.queryWires.Params,
        request: {},
      }),
    ]);
    const minted = BigInt(textFromBytes(annualProvisions)) / one;
    return (minted * (one - BigInt(params.communityTax))) / one;
  } catch (error) {
    if (error instanceof ClientError && /unknown query/i.test(error.message)) return 0n;
    throw error;
  }
}

function ratioOf(part: bigint, whole: bigint): number {
  return whole === 0n ? 0 : Number(part) / Number(whole);
}

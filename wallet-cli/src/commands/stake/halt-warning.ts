/** The warning before a transaction that would give a third of the power to silent validators. */
import { hexFromBytes } from "@pyralog/chain/base";
import { consensusAddressOf } from "@pyralog/sdk/staking";
import { type StakingValidatorMessage } from "@pyralog/chain/codec";
import { createPublicKey, validatorAddress } from "@pyralog/chain/types";
import { membershipWires } from "@pyralog/governance/membership";
import {
  ClientError,
  fetchAdmission,
  fetchClusters,
  fetchDelegations,
  fetchPowerRules,
  fetchRecentSigners,
  fetchValidators,
  fetchVotingPowers,
  type Chain,
} from "@pyralog/sdk/client";
import { plain } from "@pyralog/sdk/text";
import type { Context } from "../context.ts";
import { operatorAddress } from "@pyralog/sdk/tx";
import { haltingPower, type Candidate } from "./silent-power.ts";

export type StakeChange = { readonly operator: string } & (
  | {
      readonly kind: "create";
      readonly name: string;
      readonly tokens: bigint;
      readonly publicKey: Uint8Array;
    }
  /** Negative if stake leaves. */
  | { readonly kind: "stake"; readonly tokens: bigint }
  | { readonly kind: "unjail" | "join" | "leave" }
);

interface Signer {
  readonly chain: Chain;
  readonly bytes: Uint8Array;
  readonly address: string;
}

interface Registry {
  readonly isOpen: boolean;
  readonly statuses: ReadonlyMap<string, number>;
}

const { clusterStatus } = membershipWires;
/** An older genesis file's validator: in the engine's set, but unknown to the staking module. */
const genesisValidator = {
  name: "a genesis validator",
  isJailed: false,
  isAdmitted: true,
  isFixed: true,
};

/** Returns the lines to show, or none if the chain would keep enough signing power. */
export async function haltWarning(
  context: Context,
  { actor, changes }: { readonly actor: Signer; readonly changes: readonly StakeChange[] },
): Promise<readonly string[]> {
  if (changes.length === 0) return [];
  const { rpc } = context;
  const [validators, powers, signers, rules, registry] = await Promise.all([
    fetchValidators(rpc),
    fetchVotingPowers(rpc),
    fetchRecentSigners(rpc, actor.chain.height),
    fetchPowerRules(rpc),
    registryOf(context),
  ]);
  const staked = new Set(validators.map(consensusAddressOf));
  const unstaked = [...powers].filter(([address]) => !staked.has(address));
  const before: Candidate[] = [
    ...validators.map((each) => candidateOf(each, { signers, registry })),
    ...unstaked.map(([address, power]) => ({
      ...genesisValidator,
      operator: address,
      tokens: power * rules.powerReduction,
      isSigning: signers.has(address),
    })),
  ];
  const jailed = await jailedBy(context, { actor, changes, validators });
  const after = changes
    .reduce((candidates, change) => changed(candidates, { change, registry }), before)
    .map((each) => (each.operator === jailed ? { ...each, isJailed: true } : each));
  const halting = haltingPower({ before, after }, rules);
  if (halting === undefined) return [];
  const percent = Number((halting.silent * 1000n) / halting.total) / 10;
  return [
    `warning: after this, validators that are not signing blocks hold ${percent} % of the power:`,
    ...halting.validators.map(({ name, operator }) => `  ${plain(name)}, ${operator}`),
    "With a third or more, the chain halts until their nodes sign, and nobody can jail them or",
    "take the stake back. Go on only if those nodes are running, synced and have the right keys.",
  ];
}

/** A chain that began without the registry admits everybody. */
async function registryOf({ rpc }: Context): Promise<Registry> {
  try {
    const [admission, clusters] = await Promise.all([fetchAdmission(rpc), fetchClusters(rpc)]);
    const statuses = new Map(clusters.map(({ operator, status }) => [operator, status]));
    return { isOpen: admission === "open", statuses };
  } catch (error) {
    if (!(error instanceof ClientError && error.message.includes("unknown query"))) throw error;
    return { isOpen: true, statuses: new Map() };
  }
}

function isAdmitted(operator: string, { isOpen, statuses }: Registry): boolean {
  const status = statuses.get(operator) ?? clusterStatus.candidate;
  return status === clusterStatus.admitted || (isOpen && status === clusterStatus.candidate);
}

function candidateOf(
  validator: StakingValidatorMessage,
  { signers, registry }: { readonly signers: ReadonlySet<string>; readonly registry: Registry },
): Candidate {
  const { operatorAddress: operator, jailed } = validator;
  return {
    operator,
    name: validator.description.moniker,
    tokens: BigInt(validator.tokens),
    isJailed: jailed,
    isAdmitted: isAdmitted(operator, registry),
    isSigning: !jailed && signers.has(consensusAddressOf(validator)),
  };
}

function addressOfKey(bytes: Uint8Array): string {
  return hexFromBytes(validatorAddress(createPublicKey({ type: "ed25519", bytes }))).toUpperCase();
}

function changed(
  candidates: readonly Candidate[],
  { change, registry }: { readonly change: StakeChange; readonly registry: Registry },
): Candidate[] {
  const { operator } = change;
  const update = (fields: (candidate: Candidate) => Partial<Candidate>): Candidate[] =>
    candidates.map((each) => (each.operator === operator ? { ...each, ...fields(each) } : each));
  switch (change.kind) {
    case "create": {
      const state = { isJailed: false, isAdmitted: isAdmitted(operator, registry) };
      // Stake for the key of a genesis validator replaces its fixed power; the same node signs.
      const address = addressOfKey(change.publicKey);
      const replaced = candidates.find((each) => state.isAdmitted && each.operator === address);
      const others = candidates.filter((each) => each !== replaced);
      return [...others, { ...change, ...state, isSigning: replaced?.isSigning ?? false }];
    }
    case "stake":
      return update(({ tokens }) => ({ tokens: tokens + change.tokens }));
    case "unjail":
      return update(() => ({ isJailed: false }));
    case "leave":
      return update(() => ({ isAdmitted: false }));
    case "join": {
      const isBack = registry.isOpen && registry.statuses.get(operator) === clusterStatus.left;
      return update((each) => ({ isAdmitted: each.isAdmitted || isBack }));
    }
  }
}

/** A validator is jailed if its operator goes below the minimum self-delegation. */
async function jailedBy(
  { rpc }: Context,
  of: {
    readonly actor: Signer;
    readonly changes: readonly StakeChange[];
    readonly validators: readonly StakingValidatorMessage[];
  },
): Promise<string | undefined> {
  const { actor, changes, validators } = of;
  const own = operatorAddress(actor.bytes, actor.chain);
  const change = changes.find(({ operator }) => operator === own);
  if (change?.kind !== "stake" || change.tokens >= 0n) return undefined;
  const positions = await fetchDelegations(rpc, actor.address);
  const held = positions.find(({ validator }) => validator === own)?.amount ?? 0n;
  const least = validators.find((each) => each.operatorAddress === own)?.minSelfDelegation ?? "0";
  return held + change.tokens < BigInt(least) ? own : undefined;
}

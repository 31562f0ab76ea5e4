/**
 * The key listings that a verified read may use: those where an omitted entry changes no other
 * value. Each includes the keys that the wallet can derive itself, so the node cannot hide them.
 */
import { bytesFromText, concatBytes, equalBytes } from "@pyralog/chain/base";
import type { StateReader } from "@pyralog/chain/merkle";
import { identityKeeper } from "@pyralog/chain/modules";
import type { ValidatorSet } from "@pyralog/chain/types";
import { bankKeys } from "@pyralog/governance/bank";
import { govKeys, govWires } from "@pyralog/governance/gov";
import { membershipKeys } from "@pyralog/governance/membership";
import { stakingKeys } from "@pyralog/governance/staking";
import type { Listing } from "./proved-state.ts";

/** Each id takes a request. */
const proposalsMax = 1_000n;
/** A length-prefixed address. */
const ownerBytes = 21;

/** @param validators of the verified header */
export function listingOf(
  prefix: Uint8Array,
  { state, validators }: { readonly state: StateReader; readonly validators: ValidatorSet },
): Listing | undefined {
  const is = (known: Uint8Array): boolean => equalBytes(prefix, known);
  const isOwned = (known: Uint8Array): boolean => equalBytes(prefix.slice(0, -ownerBytes), known);
  const ofOperators = (before: readonly number[], what: string): Listing => ({
    keys: validators.validators
      .flatMap(({ address }) => state.get(stakingKeys.consensusKey(address)) ?? [])
      .map((operator) => concatBytes([prefix, Uint8Array.from(before), operator])),
    unproved: `${what} outside the active validator set`,
  });
  if (is(bankKeys.metadataPrefix) || isOwned(bankKeys.balancesPrefix)) {
    const denom = identityKeeper.read(state)?.denom;
    const keys = denom === undefined ? [] : [concatBytes([prefix, bytesFromText(denom)])];
    return { keys, unproved: "denominations other than the chain's own" };
  }
  if (is(stakingKeys.validatorsPrefix)) return ofOperators([20], "validators");
  if (isOwned(stakingKeys.delegationsPrefix) || isOwned(stakingKeys.unbondingsPrefix)) {
    return ofOperators([20], "stake with validators");
  }
  if (is(membershipKeys.clustersPrefix)) return ofOperators([], "clusters");
  return is(govKeys.proposalsPrefix) ? proposals(state) : undefined;
}

function proposals(state: StateReader): Listing {
  const stored = state.get(govKeys.nextIdKey);
  const last = stored === undefined ? 0n : govWires.nextIdWire.decode(stored).id - 1n;
  const length = Number(last < proposalsMax ? last : proposalsMax);
  return {
    keys: Array.from({ length }, (_, back) => govKeys.proposalKey(last - BigInt(back))),
    unproved: last > proposalsMax ? `proposals before the last ${proposalsMax}` : undefined,
  };
}

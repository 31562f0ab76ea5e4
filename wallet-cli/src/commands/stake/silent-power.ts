/**
 * A block needs votes of more than two thirds of the power. If validators that do not sign get a
 * third, the chain halts, and cannot jail them either. This file predicts that from a stake change.
 */
import type { PowerRules } from "@pyralog/sdk/client";

export interface Candidate {
  readonly operator: string;
  readonly name: string;
  readonly tokens: bigint;
  readonly isJailed: boolean;
  readonly isAdmitted: boolean;
  readonly isSigning: boolean;
  /** Has its power from the genesis file, without stake: no other validator displaces it. */
  readonly isFixed?: boolean;
}

export interface SilentPower {
  readonly silent: bigint;
  readonly total: bigint;
  /** The members of the validator set that do not sign. */
  readonly validators: readonly Candidate[];
}

/** Returns undefined unless the change raises the silent share, to a third or more. */
export function haltingPower(
  change: { readonly before: readonly Candidate[]; readonly after: readonly Candidate[] },
  rules: PowerRules,
): SilentPower | undefined {
  const [before, after] = [silentPower(change.before, rules), silentPower(change.after, rules)];
  const isRaised = after.silent * before.total > before.silent * after.total;
  return isRaised && 3n * after.silent >= after.total ? after : undefined;
}

/** Selects the validator set as the staking module does. */
function silentPower(candidates: readonly Candidate[], rules: PowerRules): SilentPower {
  const powerOf = ({ tokens }: Candidate): bigint => tokens / rules.powerReduction;
  const sum = (some: readonly Candidate[]): bigint =>
    some.reduce((total, each) => total + powerOf(each), 0n);
  const staked = candidates
    .filter(({ isFixed }) => isFixed !== true)
    .filter((each) => !each.isJailed && each.isAdmitted && powerOf(each) > 0n)
    // A tie for the last place is assumed to go to the validator that does not sign.
    .toSorted((a, b) => Number(a.isSigning) - Number(b.isSigning))
    .toSorted((a, b) => Number(powerOf(b) - powerOf(a)))
    .slice(0, rules.validatorsMax);
  const chosen = [...candidates.filter(({ isFixed }) => isFixed === true), ...staked];
  const validators = chosen.filter(({ isSigning }) => !isSigning);
  return { silent: sum(validators), total: sum(chosen), validators };
}

import { equalBytes } from "@pyralog/chain/base";
import type { RollupView } from "@pyralog/circuits/rollup-reader";

/** The first four are transactions. The chain refunds a frozen rollup's queue by itself. */
export type ExitStep = "force" | "freeze" | "claim" | "exit" | "wait" | "refund" | "done";

export interface ExitState {
  readonly view: RollupView;
  readonly owner: Uint8Array;
  /** What the owner has not been paid yet. */
  readonly balance: bigint;
  /** Whether the owner's forced exit has passed its deadline. */
  readonly isDue: boolean;
  readonly hasClaimed: boolean;
  /** Force only one exit: others could otherwise cause endless ones by sending dust. */
  readonly hasForced: boolean;
}

/** Which step takes the owner's coins out of a rollup without a sequencer's help. */
export function exitStepOf(state: ExitState): ExitStep {
  const { view, owner, balance, hasForced } = state;
  const { rollup, tree, queue } = view;
  const account = tree.find(owner);
  const hasBalance = balance > 0n;
  const entries = queue.filter((entry) => equalBytes(entry.owner, owner));
  if (rollup.frozen) return frozenStepOf({ hasBalance, hasEntries: entries.length > 0 });
  const isExitQueued = entries.some(({ kind }) => kind === "forcedExit");
  const hasDeposit = entries.some((entry) => entry.kind === "deposit" && entry.amount > 0n);
  const isEmpty = !hasBalance && !hasDeposit;
  if (isExitQueued ? isEmpty && state.hasClaimed : isEmpty || hasForced) return "done";
  // Only an account that a batch has opened can be forced out.
  return openStepOf({ ...state, canForce: !isExitQueued && account !== undefined });
}

function openStepOf(state: ExitState & { readonly canForce: boolean }): ExitStep {
  if (state.view.rollup.overdue) return "freeze";
  if (state.isDue && state.balance > 0n) return "claim";
  return state.canForce ? "force" : "wait";
}

function frozenStepOf(has: {
  readonly hasBalance: boolean;
  readonly hasEntries: boolean;
}): ExitStep {
  if (has.hasBalance) return "exit";
  return has.hasEntries ? "refund" : "done";
}

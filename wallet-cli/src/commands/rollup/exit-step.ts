import { equalBytes } from "@pyralog/chain/base";
import type { RollupView } from "@pyralog/circuits/rollup-reader";

/** The first three are transactions. The chain refunds a frozen rollup's queue by itself. */
export type ExitStep = "force" | "freeze" | "exit" | "wait" | "refund" | "done";

export interface ExitState {
  readonly view: RollupView;
  readonly owner: Uint8Array;
  readonly hasExited: boolean;
  /** One forced exit is enough: others could keep a second one due by sending dust. */
  readonly hasForced: boolean;
}

/** Which step takes the owner's coins out of a rollup without a sequencer's help. */
export function exitStepOf({ view, owner, hasExited, hasForced }: ExitState): ExitStep {
  const { rollup, tree, queue } = view;
  const account = tree.find(owner);
  const hasBalance = account !== undefined && account.balance > 0n && !hasExited;
  const entries = queue.filter((entry) => equalBytes(entry.owner, owner));
  if (rollup.frozen) return frozenStepOf({ hasBalance, hasEntries: entries.length > 0 });
  const isExitQueued = entries.some(({ kind }) => kind === "forcedExit");
  const hasDeposit = entries.some((entry) => entry.kind === "deposit" && entry.amount > 0n);
  if (!isExitQueued && (hasForced || !(hasBalance || hasDeposit))) return "done";
  if (rollup.overdue) return "freeze";
  // Only an account that a batch has opened can be forced out.
  return isExitQueued || account === undefined ? "wait" : "force";
}

function frozenStepOf(has: {
  readonly hasBalance: boolean;
  readonly hasEntries: boolean;
}): ExitStep {
  if (has.hasBalance) return "exit";
  return has.hasEntries ? "refund" : "done";
}

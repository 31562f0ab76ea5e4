/** An owner's holdings in one rollup, and across rollups. */
import { equalBytes } from "@pyralog/chain/base";
import { queryRollup } from "@pyralog/circuits/rollup-reader";
import type { Chain } from "#client";
import type { CallContext } from "#context";
import { textOf } from "./coins.ts";
import { FollowedRollup, queryOf } from "./followed-rollup.ts";

export interface Holdings {
  readonly rollup: FollowedRollup;
  /** Under the root that the chain has verified, less what was claimed. */
  readonly balance: bigint;
  /** Deposits that no batch has taken yet. */
  readonly queued: bigint;
  readonly isExitQueued: boolean;
  /** Transaction and queue fees that the balance has yet to pay. */
  readonly feesOwed: bigint;
}

export async function holdingsOf(rollup: FollowedRollup, owner: Uint8Array): Promise<Holdings> {
  const { tree, queue } = rollup.view;
  const leaf = tree.find(owner);
  const account = leaf && (await rollup.registered(owner));
  const { exited = false, claimed = "", feesOwed = "" } = account ?? {};
  const entries = queue.filter((entry) => equalBytes(entry.owner, owner));
  return {
    rollup,
    balance: exited ? 0n : (leaf?.balance ?? 0n) - BigInt(claimed),
    queued: entries.reduce((sum, entry) => sum + ("amount" in entry ? entry.amount : 0n), 0n),
    isExitQueued: entries.some(({ kind }) => kind === "forcedExit"),
    feesOwed: BigInt(feesOwed),
  };
}

/** The owner's coins in older rollups, newest first; empty if `--rollup` is given. */
export async function olderHoldings(
  context: CallContext,
  { rollup: newest, owner }: { readonly rollup: FollowedRollup; readonly owner: Uint8Array },
): Promise<readonly Holdings[]> {
  if (context.options.rollup !== undefined) return [];
  const query = queryOf(context);
  const { address } = context.spelled(owner, (await context.chain()).prefix);
  const found: Holdings[] = [];
  for (let id = newest.id - 1n; id > 0n; id--) {
    const request = { rollupId: id, owner: address };
    const { rollup } = await queryRollup(query, { name: "Rollup", request });
    const { account } = await queryRollup(query, { name: "Account", request });
    if (account?.exited !== false && rollup?.queueHead === rollup?.queueTail) continue;
    const holdings = await holdingsOf(await FollowedRollup.open(context, { id }), owner);
    if (holdings.balance + holdings.queued > 0n) found.push(holdings);
  }
  return found;
}

export function holdingsText({ rollup, balance, queued }: Holdings, chain: Chain): string {
  const pending = queued === 0n ? "" : `; ${textOf(queued, chain)} more is queued, not final`;
  return `${textOf(balance, chain)} in rollup ${rollup.id}${pending}`;
}

/** Describes holdings in an older rollup, and how to use them. */
export function olderText(holdings: Holdings, chain: Chain): string {
  const { id, frozen } = holdings.rollup.view.rollup;
  const advice = frozen ? "frozen: `pyralog rollup exit` takes it out" : `use --rollup ${id}`;
  return `${holdingsText(holdings, chain)} (${advice})`;
}

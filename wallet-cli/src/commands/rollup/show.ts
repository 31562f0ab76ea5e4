/** `pyralog rollup balance | rebuild`: from chain data alone, and without a password. */
import { equalBytes, hexFromBytes } from "@pyralog/chain/base";
import type { Context } from "../context.ts";
import { jsonOf, textOf } from "./coins.ts";
import { FollowedRollup } from "./followed-rollup.ts";

export interface Holdings {
  /** Under the root that the chain has verified. */
  readonly balance: bigint;
  /** Deposits that no batch has taken yet. */
  readonly queued: bigint;
  readonly isExitQueued: boolean;
}

export async function showRollupBalance(context: Context, who?: string): Promise<void> {
  const chain = await context.chain();
  const { address } = context.party(who ?? context.fromName(), chain.prefix);
  const rollup = await FollowedRollup.open(context);
  const { balance, queued } = await holdingsOf(rollup, address);
  const { frozen } = rollup.view.rollup;
  if (frozen && balance > 0n) {
    context.output.say(`Rollup ${rollup.id} is frozen: \`pyralog rollup exit\` takes this out.`);
  }
  const pending = queued === 0n ? "" : `; ${textOf(queued, chain)} more is queued, not final`;
  context.output.answer({
    json: {
      balances: [jsonOf(balance, chain)],
      height: Number(chain.height),
      rollup: Number(rollup.id),
      queued: String(queued),
      frozen,
    },
    text: `${textOf(balance, chain)} in rollup ${rollup.id}${pending}`,
  });
}

export async function holdingsOf(rollup: FollowedRollup, owner: Uint8Array): Promise<Holdings> {
  const { tree, queue, rollup: state } = rollup.view;
  const hasExited = state.frozen && (await rollup.registered(owner))?.exited === true;
  const entries = queue.filter((entry) => equalBytes(entry.owner, owner));
  return {
    balance: hasExited ? 0n : (tree.find(owner)?.balance ?? 0n),
    queued: entries.reduce((sum, entry) => sum + ("amount" in entry ? entry.amount : 0n), 0n),
    isExitQueued: entries.some(({ kind }) => kind === "forcedExit"),
  };
}

export async function rebuildRollup(context: Context): Promise<void> {
  const { id, view } = await FollowedRollup.rebuild(context);
  const [batches, accounts] = [Number(view.rollup.batches), view.tree.count];
  const root = hexFromBytes(view.rollup.root).toUpperCase();
  context.output.answer({
    json: { rollup: Number(id), batches, accounts, root },
    text:
      `Rebuilt rollup ${id}: ${accounts} accounts from ${batches} batches.\n` +
      `The root is the chain's: ${root}`,
  });
}

/** `pyralog rollup balance | rebuild`: from chain data alone, and without a password. */
import { hexFromBytes } from "@pyralog/chain/base";
import type { Context } from "../context.ts";
import { jsonOf } from "./coins.ts";
import {
  FollowedRollup,
  holdingsOf,
  holdingsText,
  olderHoldings,
  olderText,
  textOf,
} from "@pyralog/sdk/rollup";
import { olderJson } from "./holdings.ts";

export async function showRollupBalance(context: Context, who?: string): Promise<void> {
  const chain = await context.chain();
  const { address } = context.party(who ?? context.fromName(), chain.prefix);
  const rollup = await FollowedRollup.open(context);
  const holdings = await holdingsOf(rollup, address);
  const older = await olderHoldings(context, { rollup, owner: address });
  const { balance, queued, feesOwed } = holdings;
  const { frozen } = rollup.view.rollup;
  if (frozen && balance > 0n) {
    context.output.say(`Rollup ${rollup.id} is frozen: \`pyralog rollup exit\` takes this out.`);
  }
  if (feesOwed > 0n) {
    context.output.say(`The next operation or exit also pays ${textOf(feesOwed, chain)} of fees.`);
  }
  context.output.answer({
    json: {
      balances: [jsonOf(balance, chain)],
      height: Number(chain.height),
      rollup: Number(rollup.id),
      queued: String(queued),
      frozen,
      older: older.map(olderJson),
    },
    text: [holdingsText(holdings, chain), ...older.map((one) => olderText(one, chain))].join("\n"),
  });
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

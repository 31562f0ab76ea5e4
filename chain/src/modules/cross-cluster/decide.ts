/**
 * Decides cross-cluster transactions in EndBlock, so that no agent pays the gas for the payments. A
 * transaction commits, and its payments are made, once all clusters vote to commit. It aborts, and
 * they are refunded, on one vote to abort or at the deadline. Agents are paid from the vote deposit
 * as they vote, even after an abort; the rest returns at the deadline.
 */
import { assert, defined, type Work } from "#base";
import {
  addCoins,
  coinsFromMessage,
  type BlockContext,
  type Coins,
  type Context,
} from "#execution";
import { emitDecide } from "./events.ts";
import { readParams } from "./params.ts";
import {
  answerFeeOf,
  changeWaiting,
  deleteKept,
  deleteParts,
  isWaiting,
  readKept,
  writeDue,
  writeKept,
  writeProgress,
  type Kept,
  type Progress,
} from "./records.ts";
import { acrossAccount, type VersionedServices } from "./services.ts";
import { dueFromKey, dueKey, duePrefix, type Due } from "./state-keys.ts";
import { answerState, outcome } from "./wire.ts";

interface Deciding {
  readonly kept: Kept;
  readonly services: VersionedServices;
}

/** Whether no further answer could change the outcome. */
export function isSettled({ answers }: Progress): boolean {
  return answers.includes(answerState.no) || !answers.includes(answerState.none);
}

/** @yields a pause */
export function* endDue(context: BlockContext, services: VersionedServices): Work<void> {
  const { store, block } = context;
  const due: Due[] = [];
  for (const [key] of store.scan({ prefix: duePrefix, keysOnly: true })) {
    const next = dueFromKey(key.subarray(duePrefix.length));
    if (next.height > block.height) break;
    due.push(next);
  }
  for (const next of due) {
    context.attempt(`transaction ${next.id} across clusters`, () => {
      end(context, { due: next, services });
    });
    yield undefined;
  }
}

/** Runs up to three times per transaction: at its outcome, its deadline and its deletion. */
function end(
  context: Context,
  { due, services }: { readonly due: Due; readonly services: VersionedServices },
): void {
  const { store } = context;
  const kept = readKept(store, due.id);
  assert(kept !== undefined, "what is due is there");
  store.delete(dueKey(due));
  if (isWaiting(kept)) decide(context, { kept, services });
  else if (due.height !== kept.record.deadline) deleteKept(store, kept);
  if (due.height !== kept.record.deadline) return;
  returnFees(context, { kept: defined(readKept(store, due.id), "it was there"), services });
  writeDue(store, { height: due.height + readParams(store).keptHeights, id: due.id });
}

function decide(context: Context, { kept, services }: Deciding): void {
  const { store, block } = context;
  const { id, record, progress } = kept;
  const isCommitted = progress.answers.every((answer) => answer === answerState.yes);
  const sender = block.addresses.require(record.sender, "sender");
  for (const { to, amount } of record.payments) {
    services.coins.transfer(context, {
      from: acrossAccount,
      to: isCommitted ? block.addresses.require(to, "recipient") : sender,
      coins: coinsFromMessage(amount),
    });
  }
  if (record.hasShieldedPayment) {
    defined(services.pool, "only a pool reserves notes").settle(context, { id, isCommitted });
  }
  const decided = {
    answers: progress.answers,
    outcome: isCommitted ? outcome.committed : outcome.aborted,
    decidedHeight: block.height,
  };
  writeProgress(store, { id, progress: decided });
  deleteParts(store, kept);
  changeWaiting(store, { sender, by: -1n });
  emitDecide(context, { id, isCommitted });
}

/** Returns the unused vote deposits to the sender after the deadline. */
function returnFees(context: Context, { kept, services }: Deciding): void {
  const { store, block } = context;
  const coins = feesLeft(kept);
  if (coins.length === 0) return;
  const to = block.addresses.require(kept.record.sender, "sender");
  services.coins.transfer(context, { from: acrossAccount, to, coins });
  writeKept(store, { ...kept, record: { ...kept.record, answerFee: [] } });
}

/** The coins that the module account holds for this transaction. */
export function heldFor(kept: Kept): Coins {
  const payments = isWaiting(kept) ? kept.record.payments : [];
  return payments.reduce<Coins>(
    (sum, { amount }) => addCoins(sum, coinsFromMessage(amount)),
    feesLeft(kept),
  );
}

/** The deposits for the clusters that have not voted. */
function feesLeft(kept: Kept): Coins {
  const open = BigInt(kept.progress.answers.filter((answer) => answer === answerState.none).length);
  if (open === 0n) return [];
  return answerFeeOf(kept).map(({ denom, amount }) => ({ denom, amount: amount * open }));
}

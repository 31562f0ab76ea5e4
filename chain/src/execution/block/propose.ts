/**
 * What a proposer puts into a block, and what a validator accepts of another's. A transaction on
 * which execution has to stop is left out and named, and a block that holds one is refused, so
 * that no crafted transaction stops everybody at a decided block.
 */
import type { Work } from "#base";
import type { BlockRun } from "./block-run.ts";
import { isPoison } from "../module/failures.ts";
import { limits } from "../limits.ts";
import { Ranking, type OfferHistory } from "../ranking.ts";
import type { Transaction } from "../tx/admission.ts";
import type { HashedTx } from "../tx/transaction-cache.ts";

export interface Selection {
  readonly run: BlockRun;
  readonly txs: readonly HashedTx[];
  readonly poisonous: readonly Uint8Array[];
}

interface Offer {
  readonly create: () => Work<BlockRun>;
  readonly txBytesMax: bigint;
  readonly history: OfferHistory;
}

/**
 * Takes what fits, in the order of `Ranking`; leaves out what the ante chain refuses, and what has
 * unchecked proofs.
 * @yields a pause
 */
export function* selectTransactions(txs: readonly HashedTx[], block: Offer): Work<Selection> {
  let selection = yield* select(txs, { ...block, isCareful: false });
  yield undefined;
  if (!isSound(selection.run)) {
    // One of them breaks an invariant: find out which, at the price of checking after each.
    selection = yield* select(txs, { ...block, isCareful: true });
  }
  yield undefined;
  yield* selection.run.end();
  return selection;
}

function* select(
  txs: readonly HashedTx[],
  block: Offer & { readonly isCareful: boolean },
): Work<Selection> {
  const run = yield* block.create();
  const ranking = yield* Ranking.create(txs, { run, history: block.history });
  const taken: HashedTx[] = [];
  const poisonous: Uint8Array[] = [];
  let size = 0n;
  let count = 0;
  for (let turn = ranking.next(); turn !== undefined; turn = ranking.next()) {
    if (++count % limits.txsPerTurn === 0) yield undefined;
    const { tx, cpuMax } = turn;
    const grown = size + BigInt(sizeInBlock(tx.bytes));
    if (cpuMax === undefined || grown > block.txBytesMax || !run.hasRoomFor(tx)) continue;
    const { fate, cpuUsed } = yield* tryDeliver(run, { tx, cpuMax, isCareful: block.isCareful });
    if (cpuUsed !== undefined) ranking.measured(cpuUsed);
    if (fate === "poisonous") poisonous.push(tx.bytes);
    if (fate !== "taken") continue;
    if (run.isUnchecked) {
      run.undo();
      continue;
    }
    taken.push(tx);
    size = grown;
  }
  return { run, txs: taken, poisonous };
}

/**
 * Those that can stand in the block, in the given order. Nothing local decides: no ranking, no
 * history, no unchecked proof.
 * @throws ProofsOwed
 * @yields a pause
 */
export function* filterTransactions(txs: readonly HashedTx[], block: Offer): Work<Selection> {
  let selection = yield* filter(txs, { ...block, isCareful: false });
  if (!isSound(selection.run)) selection = yield* filter(txs, { ...block, isCareful: true });
  yield undefined;
  yield* selection.run.end();
  return selection;
}

function* filter(
  txs: readonly HashedTx[],
  { create, txBytesMax, isCareful }: Offer & { readonly isCareful: boolean },
): Work<Selection> {
  const run = yield* create();
  const taken: HashedTx[] = [];
  const poisonous: Uint8Array[] = [];
  let size = 0n;
  const unpaid = new UnpaidWork();
  for (const [index, tx] of txs.entries()) {
    if (index % limits.txsPerTurn === limits.txsPerTurn - 1) yield undefined;
    const transaction = run.environment.runner.peek(tx);
    // No pool admits what does not decode.
    if (transaction === undefined) break;
    const grown = size + BigInt(sizeInBlock(tx.bytes));
    if (grown > txBytesMax || !run.hasRoomFor(tx) || !unpaid.allows(transaction)) continue;
    const { fate, cpuUsed } = yield* tryDeliver(run, { tx, isCareful });
    if (fate !== "taken") unpaid.add(transaction, cpuUsed);
    if (fate === "poisonous") poisonous.push(tx.bytes);
    if (fate === "taken") {
      taken.push(tx);
      size = grown;
    }
  }
  run.requireVerdicts();
  return { run, txs: taken, poisonous };
}

/** Bounds the costly transactions that a mined block has every node run, and then drop. */
class UnpaidWork {
  #isCpuSpent = false;
  #proofs = 0;

  allows(transaction: Transaction): boolean {
    if (this.#isCpuSpent && transaction.formed !== undefined) return false;
    return this.#proofs < limits.minedProofsRefusedMax || !hasProof(transaction);
  }

  add(transaction: Transaction, cpuUsed: bigint | undefined): void {
    // One that does not fit has run to the block's limit and pays nothing: there is no second.
    if (cpuUsed !== undefined) this.#isCpuSpent = true;
    // A false proof costs a check, and another run of the block.
    if (hasProof(transaction)) this.#proofs++;
  }
}

function hasProof({ messages }: Transaction): boolean {
  return messages.some(({ owed }) => owed !== undefined);
}

function* tryDeliver(
  run: BlockRun,
  attempt: { readonly tx: HashedTx; readonly cpuMax?: bigint; readonly isCareful: boolean },
): Work<{
  readonly fate: "taken" | "refused" | "poisonous";
  readonly cpuUsed?: bigint | undefined;
}> {
  try {
    const { isAdmitted, cpuUsed } = yield* run.deliver(attempt.tx, attempt.cpuMax);
    if (isAdmitted && attempt.isCareful) run.checkInvariants();
    if (isAdmitted && !run.isOverGas) return { fate: "taken", cpuUsed };
    run.undo();
    return { fate: "refused", cpuUsed };
  } catch (error) {
    if (!isPoison(error)) throw error;
    run.undo();
    return { fate: "poisonous" };
  }
}

/**
 * Whether every transaction may stand in a block, and the block leaves every invariant whole.
 * @throws ProofsOwed where only proofs without a verdict could speak against it.
 * @yields a pause
 */
export function* acceptsTransactions(txs: readonly HashedTx[], run: BlockRun): Work<boolean> {
  for (const [index, tx] of txs.entries()) {
    if (index % limits.txsPerTurn === limits.txsPerTurn - 1) yield undefined;
    if ((yield* tryDeliver(run, { tx, isCareful: false })).fate !== "taken") return false;
  }
  run.requireVerdicts();
  yield undefined;
  if (!isSound(run)) return false;
  yield undefined;
  yield* run.end();
  return true;
}

function isSound(run: BlockRun): boolean {
  try {
    run.checkInvariants();
    return true;
  } catch (error) {
    if (isPoison(error)) return false;
    throw error;
  }
}

/** As a `repeated bytes` field of the block's data takes it. */
function sizeInBlock(tx: Uint8Array): number {
  let size = 1 + tx.length;
  for (let rest = tx.length; rest > 0; rest = Math.floor(rest / 128)) size++;
  return size;
}

/**
 * Stores transactions: an immutable record, and a small progress value that each vote rewrites.
 * Encrypted parts and read results are stored separately, and parts are deleted at the outcome.
 */
import { assert, defined, emptyBytes } from "#base";
import {
  bool,
  bytes,
  coinWire,
  enumeration,
  int64,
  message,
  repeated,
  string,
  strings,
  uint64,
  type MessageValue,
} from "#codec";
import { someCoinsFromMessage, type Coins, type Store } from "#execution";
import type { Address } from "#types";
import {
  dueKey,
  idFromKey,
  lastIdKey,
  partKey,
  progressKey,
  progressPrefix,
  recordKey,
  replyKey,
  waitingKey,
  waitingOfKey,
} from "./state-keys.ts";
import { answerState, outcome, paymentWire, type TransactionMessage } from "./wire.ts";

const recordWire = message("pyralog.across.v1.Record", {
  sender: string(1),
  operators: strings(2),
  payments: repeated(3, paymentWire),
  deadline: int64(4),
  submittedHeight: int64(5),
  answerFee: repeated(6, coinWire),
  hasShieldedPayment: bool(7),
});
type Record = MessageValue<typeof recordWire>;

export const progressWire = message("pyralog.across.v1.Progress", {
  /** One byte for each cluster, in the record's order: an `answerState`. */
  answers: bytes(1),
  outcome: enumeration(2),
  decidedHeight: int64(3),
});
export type Progress = MessageValue<typeof progressWire>;

const replyWire = message("pyralog.across.v1.Reply", { reason: string(1), sealedReads: bytes(2) });
type Reply = MessageValue<typeof replyWire>;

const countWire = message("pyralog.across.v1.Count", { count: uint64(1) });

export interface Kept {
  readonly id: bigint;
  readonly record: Record;
  readonly progress: Progress;
}

export function readLastId(store: Store): bigint {
  return readCount(store, lastIdKey);
}

export function writeLastId(store: Store, id: bigint): void {
  writeCount(store, { key: lastIdKey, count: id });
}

/** Returns undefined if the transaction never existed or was pruned. */
export function readKept(store: Store, id: bigint): Kept | undefined {
  const record = store.read(recordKey(id), recordWire);
  if (record === undefined) return undefined;
  const progress = store.read(progressKey(id), progressWire);
  return { id, record, progress: defined(progress, "a transaction has come somewhere") };
}

/** @yields each transaction that is kept */
export function* everyKept(store: Store): Iterable<Kept> {
  for (const [key] of store.scan({ prefix: progressPrefix, keysOnly: true })) {
    const id = idFromKey(key.subarray(progressPrefix.length));
    yield defined(readKept(store, id), "what has come far is there");
  }
}

/** The pending transactions for which the shielded pool must have a reservation, in order. */
export function idsPayingShielded(store: Store): readonly bigint[] {
  const ids: bigint[] = [];
  for (const kept of everyKept(store)) {
    if (isWaiting(kept) && kept.record.hasShieldedPayment) ids.push(kept.id);
  }
  return ids;
}

export function writeKept(store: Store, { id, record, progress }: Kept): void {
  store.write(recordKey(id), { codec: recordWire, value: record });
  writeProgress(store, { id, progress });
}

export function writeProgress(store: Store, of: Omit<Kept, "record">): void {
  const { id, progress } = of;
  store.write(progressKey(id), { codec: progressWire, value: progress });
}

export function writeParts(
  store: Store,
  of: { readonly id: bigint; readonly sealed: readonly Uint8Array[] },
): void {
  for (const [index, part] of of.sealed.entries()) store.set(partKey({ id: of.id, index }), part);
}

export function deleteParts(store: Store, { id, record }: Kept): void {
  for (const index of record.operators.keys()) store.delete(partKey({ id, index }));
}

/** Stores nothing for a vote to commit without read results. */
export function writeReply(
  store: Store,
  of: { readonly id: bigint; readonly index: number; readonly reply: Reply },
): void {
  const { reply } = of;
  if (reply.reason === "" && reply.sealedReads.length === 0) return;
  store.write(replyKey(of), { codec: replyWire, value: reply });
}

export function deleteKept(store: Store, { id, record }: Kept): void {
  for (const index of record.operators.keys()) {
    if (store.has(replyKey({ id, index }))) store.delete(replyKey({ id, index }));
  }
  store.delete(recordKey(id));
  store.delete(progressKey(id));
}

export function writeDue(store: Store, due: Parameters<typeof dueKey>[0]): void {
  store.set(dueKey(due), Uint8Array.of(1));
}

export function readWaitingOfAll(store: Store): bigint {
  return readCount(store, waitingKey);
}

export function readWaitingOf(store: Store, sender: Address): bigint {
  return readCount(store, waitingOfKey(sender));
}

export function changeWaiting(
  store: Store,
  change: { readonly sender: Address; readonly by: 1n | -1n },
): void {
  for (const key of [waitingKey, waitingOfKey(change.sender)]) {
    writeCount(store, { key, count: readCount(store, key) + change.by });
  }
}

function readCount(store: Store, key: Uint8Array): bigint {
  return store.read(key, countWire)?.count ?? 0n;
}

function writeCount(store: Store, of: { readonly key: Uint8Array; readonly count: bigint }): void {
  const { key, count } = of;
  assert(count >= 0n, "nothing is counted down twice");
  if (count === 0n) store.delete(key);
  else store.write(key, { codec: countWire, value: { count } });
}

/** The deposit held for each outstanding vote. */
export function answerFeeOf({ record }: Kept): Coins {
  return someCoinsFromMessage(record.answerFee);
}

export function isWaiting({ progress }: Pick<Kept, "progress">): boolean {
  return progress.outcome === outcome.waiting;
}

export function toMessage(store: Store, kept: Kept): TransactionMessage {
  const { id, record, progress } = kept;
  const { operators, ...facts } = record;
  const clusters = operators.map((operator, index) => {
    const { reason, sealedReads } = store.read(replyKey({ id, index }), replyWire) ?? noReply;
    const sealed = store.get(partKey({ id, index })) ?? emptyBytes;
    const answer = progress.answers[index] ?? answerState.none;
    return { operator, answer, reason, sealedReads, sealed };
  });
  const { outcome: decided, decidedHeight } = progress;
  return { id, ...facts, clusters, outcome: decided, decidedHeight };
}

const noReply: Reply = { reason: "", sealedReads: emptyBytes };

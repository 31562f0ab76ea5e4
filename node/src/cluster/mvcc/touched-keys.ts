/** The keys that a request reads or writes, which determine its partition. */
import { latin1FromBytes } from "@pyralog/chain/base";
import type { etcd } from "@pyralog/chain/codec";
import { keyRange, type KeyRange } from "./key-range.ts";

type Request = Partial<etcd.InternalRaftRequest>;

/**
 * Cluster-wide requests, such as a lease revocation, touch none.
 * @yields a range for each operation and each compare
 */
export function* touchedKeys({
  range,
  put,
  deleteRange,
  txn,
  bulkBatch,
}: Request): Generator<KeyRange, undefined> {
  if (range !== undefined) yield rangeOf(range);
  if (put !== undefined) yield single(put.key);
  if (deleteRange !== undefined) yield rangeOf(deleteRange);
  for (const { key } of bulkBatch?.puts ?? []) yield single(key);
  if (txn !== undefined) yield* touchedByTxn(txn);
}

/** The first `max` ranges of `touchedKeys`. */
export function firstTouched(requests: Iterable<Request>, max: number): readonly KeyRange[] {
  const ranges: KeyRange[] = [];
  for (const request of requests) {
    for (const range of touchedKeys(request)) if (ranges.push(range) >= max) return ranges;
  }
  return ranges;
}

function* touchedByTxn({ compare, success, failure }: etcd.TxnRequest): Generator<KeyRange> {
  for (const compared of compare) yield rangeOf(compared);
  for (const operation of [...success, ...failure]) {
    const { requestRange, requestPut, requestDeleteRange, requestTxn } = operation;
    if (requestRange !== undefined) yield rangeOf(requestRange);
    if (requestPut !== undefined) yield single(requestPut.key);
    if (requestDeleteRange !== undefined) yield rangeOf(requestDeleteRange);
    if (requestTxn !== undefined) yield* touchedByTxn(requestTxn);
  }
}

/**
 * Ignores lease revocations, which skip locked keys.
 * @yields a range for each write, in both branches of a transaction
 */
export function* writtenRanges({
  put,
  deleteRange,
  txn,
  bulkBatch,
}: Partial<etcd.InternalRaftRequest>): Generator<KeyRange, undefined> {
  if (put !== undefined) yield single(put.key);
  if (deleteRange !== undefined) yield rangeOf(deleteRange);
  if (txn !== undefined) yield* writtenBy([...txn.success, ...txn.failure]);
  for (const { key } of bulkBatch?.puts ?? []) yield single(key);
}

function* writtenBy(operations: readonly etcd.RequestOp[]): Generator<KeyRange, undefined> {
  for (const { requestPut, requestDeleteRange, requestTxn } of operations) {
    yield* writtenRanges({ put: requestPut, deleteRange: requestDeleteRange, txn: requestTxn });
  }
}

function single(key: Uint8Array): KeyRange {
  const from = latin1FromBytes(key);
  return { from, to: `${from}\0` };
}

function rangeOf({
  key,
  rangeEnd,
}: {
  readonly key: Uint8Array;
  readonly rangeEnd: Uint8Array;
}): KeyRange {
  return keyRange(key, rangeEnd);
}

/** The key ranges that a cross-cluster part locks or reads. */
import type { etcd } from "@pyralog/chain/codec";
import { keyRange, writtenRanges, type KeyRange } from "#cluster/mvcc";

type Keys = Pick<etcd.RangeRequest, "key" | "rangeEnd">;

const rangeOf = ({ key, rangeEnd }: Keys): KeyRange => keyRange(key, rangeEnd);

/** The ranges that a part locks until the outcome: those it writes or compares. */
export function heldRanges(txn: etcd.TxnRequest): readonly KeyRange[] {
  const ranges = [...txn.compare.map(rangeOf), ...writtenRanges({ txn: { ...txn, failure: [] } })];
  const byName = new Map(
    ranges.map((range) => [`${range.from.length} ${range.from}${range.to}`, range]),
  );
  return [...byName.values()];
}

/** Reads need no lock: they run in the chain's order. */
export function readRanges({ success }: etcd.TxnRequest): readonly KeyRange[] {
  return success.flatMap(({ requestRange }) =>
    requestRange === undefined ? [] : [rangeOf(requestRange)],
  );
}

/** Fits writes into as few etcd transactions as etcd's limits allow. */
import type { etcd } from "@pyralog/chain/codec";
import { isSingle, RangeUnion, writtenRanges, type KeyRange } from "#cluster/mvcc";
import type { Layout, Step } from "./layout.ts";

type Room = Pick<Layout, "operationsMax" | "bytesMax">;

/** Upper bound on the tag and length bytes of one operation. */
export const frameBytes = 24;

export function fits(operations: Step, room: Room): boolean {
  return operations.length <= room.operationsMax && bytesOf(operations) <= room.bytesMax;
}

/**
 * Keeps the order, and keeps each group in one step unless it alone exceeds the limits. etcd
 * refuses a transaction that writes a key twice, so such groups go into different steps.
 */
export function packSteps(groups: readonly Step[], room: Room): readonly Step[] {
  const steps: etcd.RequestOp[][] = [];
  let [bytes, written] = [0, new RangeUnion()];
  const parts = groups.flatMap((group) => (fits(group, room) ? [group] : group.map((op) => [op])));
  for (const part of parts.filter(({ length }) => length > 0)) {
    const ranges = rangesOf(part);
    const last = steps.at(-1);
    const isFree = (range: KeyRange): boolean => isSingle(range) && !written.has(range.from);
    const hasRoom =
      last !== undefined &&
      last.length + part.length <= room.operationsMax &&
      bytes + bytesOf(part) <= room.bytesMax;
    if (hasRoom && ranges.every((range) => isFree(range))) last.push(...part);
    else {
      steps.push([...part]);
      [bytes, written] = [0, new RangeUnion()];
    }
    bytes += bytesOf(part);
    for (const range of ranges) written.add(range);
  }
  return steps;
}

export function rangesOf(success: Step): readonly KeyRange[] {
  return [...writtenRanges({ txn: { compare: [], success, failure: [] } })];
}

function bytesOf(operations: Step): number {
  let bytes = 0;
  for (const { requestPut: put, requestDeleteRange: deletion } of operations) {
    bytes += frameBytes + (put === undefined ? 0 : put.key.length + put.value.length);
    bytes += deletion === undefined ? 0 : deletion.key.length + deletion.rangeEnd.length;
  }
  return bytes;
}

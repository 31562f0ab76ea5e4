/**
 * In-doubt transactions: the cluster voted to commit, and can neither apply nor drop its part. They
 * are never presumed aborted. Their keys stay locked until the missing fact arrives or an
 * administrator resolves them.
 */
import type { etcd } from "@pyralog/chain/codec";
import { endless, keysOfRange, type KeyRange } from "#cluster/mvcc";
import { KeyLocks } from "#cluster/shards";
import { decision, type PreparedPart } from "./prepared-part.ts";
import { heldRanges } from "./written-ranges.ts";

/**
 * - `unreadable`: no agent key decrypts the part. Its keys are unknown, so all keys are locked.
 * - `forgotten`: the block with the outcome is pruned, and the chain's state has no record of it.
 * - `missed`: it was committed in skipped blocks. Its writes are lost, and nothing is locked.
 * - `deferred`: it is committed, and waits for an earlier in-doubt transaction on the same keys.
 * - `unfollowed`: blocks may be skipped, and the outcome has not been read from the chain yet.
 */
export type DoubtReason = "unreadable" | "forgotten" | "missed" | "deferred" | "unfollowed";

export interface InDoubt {
  readonly prepared: PreparedPart;
  readonly reason: DoubtReason;
}

const everyKey: KeyRange = { from: "", to: endless };

/** Returns undefined for a part that simply waits for its outcome. */
export function doubtOf(prepared: PreparedPart): DoubtReason | undefined {
  if (prepared.decision === decision.missed) return "missed";
  if (prepared.isYes && isEncrypted(prepared.part)) return "unreadable";
  if (prepared.decision === decision.forgotten) return "forgotten";
  return prepared.decision === decision.committed ? "deferred" : undefined;
}

/** Log entries of earlier releases carry no ciphertext, and replay as they did then. */
export function isEncrypted(part: PreparedPart["part"]): boolean {
  return part.txn === undefined && part.sealed.length > 0;
}

/** The ranges that a vote to commit locks. */
export function lockedRanges(part: PreparedPart["part"]): readonly KeyRange[] {
  if (part.txn !== undefined) return heldRanges(part.txn);
  return isEncrypted(part) ? [everyKey] : [];
}

/** `lockedRanges` as etcd's key and range end. */
export function lockedKeys(
  part: PreparedPart["part"],
): readonly Pick<etcd.RangeRequest, "key" | "rangeEnd">[] {
  return lockedRanges(part).map(keysOfRange);
}

/** The deferred commits that no earlier in-doubt transaction blocks, in the chain's order. */
export function unblocked(doubts: readonly InDoubt[]): readonly PreparedPart[] {
  const earlier = new KeyLocks();
  const free: PreparedPart[] = [];
  for (const { prepared, reason } of doubts) {
    const ranges = lockedRanges(prepared.part);
    const isFree = reason === "deferred" && !ranges.some((range) => earlier.touches(range));
    if (isFree) free.push(prepared);
    else earlier.hold(prepared.part.id, ranges);
  }
  return free;
}

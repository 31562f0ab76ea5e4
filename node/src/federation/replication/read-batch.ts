/** Reads the next transactions that a subscriber lacks out of the change log. */
import type { Work } from "@pyralog/chain/base";
import { covers } from "#cluster/crdt";
import { isInside, keysPerStep, type Version } from "#cluster/mvcc";
import {
  batchWire,
  replicaLimits,
  type Batch,
  type Change,
  type ChangeLog,
  type LoggedChange,
  type Replica,
} from "#cluster/replicas";
import type { About } from "./messages.ts";

/** A log position: after all changes up to `position`, and `passed` changes of the next. */
export interface Place {
  readonly position: number;
  readonly passed: number;
}

interface Reading {
  readonly log: ChangeLog;
  readonly replica: Replica;
  readonly from: Place;
  readonly peer: About;
}

interface OpenTransaction {
  actor: number;
  counter: number;
  time: number;
  readonly position: number;
  readonly changes: Change[];
}

/** What a change costs in a batch besides its key and state. */
export const changeOverheadBytes = 32;
/** Beyond so many changes of an unwanted revision, a search for the next one is faster. */
const passedOverMax = 4;

/**
 * The log must not be cut between the steps.
 * @yields between batches of changes
 */
export function* readBatch(reading: Reading): Work<{ readonly batch: Batch; readonly to: Place }> {
  const { log, replica, from } = reading;
  const transactions: OpenTransaction[] = [];
  const cut = (to: Place): { batch: Batch; to: Place } => ({
    batch: { ...batchWire.empty(), transactions, cursor: to.position },
    to,
  });
  let [bytes, count, unwanted] = [0, 0, 0];
  let changes = log.after(Math.max(from.position, log.trimmed));
  for (let version; (version = changes.next().value) !== undefined;) {
    const { main, sub } = version;
    // The rest of the log is other prefixes', and may be long.
    if (main > replica.logged) break;
    if (sub === 0 && bytes >= replicaLimits.batchBytes)
      return cut({ position: main - 1, passed: 0 });
    if (bytes >= replicaLimits.batchBytes + replicaLimits.transactionBytesMax) {
      splitAt(transactions, main);
      return cut({ position: main - 1, passed: sub });
    }
    if (main !== unwanted && isDue(reading, version)) {
      const change = log.read(version);
      // The changes of one revision and prefix share a cause, so checking the first suffices.
      if (hasChange(reading.peer, change)) unwanted = main;
      else bytes += add(transactions, change);
    }
    if (main === unwanted && sub >= passedOverMax) changes = log.after(main);
    if (++count % keysPerStep === 0) yield;
  }
  const { batch, to } = cut({ position: log.position, passed: 0 });
  return { batch: { ...batch, seen: replica.seen, isComplete: true }, to };
}

/** A split transaction carries its dot only in its last part. */
function splitAt(transactions: readonly OpenTransaction[], position: number): void {
  const open = transactions.at(-1);
  if (open?.position === position) [open.actor, open.counter] = [0, 0];
}

/** False for a change of another prefix, and for one that an earlier batch had. */
function isDue({ replica, from }: Reading, version: Version): boolean {
  const isPassed = version.main === from.position + 1 && version.sub < from.passed;
  return !isPassed && isInside(replica.range, version.history.key);
}

function hasChange(peer: About, change: LoggedChange): boolean {
  return change.source === peer.actor || (change.counter > 0 && covers(peer.seen, change));
}

/** Returns the change's size. */
function add(transactions: OpenTransaction[], change: LoggedChange): number {
  const { actor, counter, time, position, key, state } = change;
  const open = transactions.at(-1);
  if (open?.position === position) {
    open.changes.push({ key, state });
    open.time = Math.max(open.time, time);
  } else transactions.push({ actor, counter, time, position, changes: [{ key, state }] });
  return key.length + state.length + changeOverheadBytes;
}

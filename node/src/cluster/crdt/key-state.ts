/** The replicated state of one key, and its merge: commutative, associative and idempotent. */
import { compareBytes } from "@pyralog/chain/base";
import {
  bool,
  bytes,
  message,
  optional,
  repeated,
  safeUint64,
  type MessageValue,
} from "@pyralog/chain/codec";
import { covers, dotWire, isVersionVector, join, type VersionVector } from "./version-vector.ts";

/** A key's revisions and version at its home cluster; recorded from feature level 2 on. */
const revisionsWire = message("pyralog.cluster.HomeRevisions", {
  create: safeUint64(1),
  mod: safeUint64(2),
  version: safeUint64(3),
  /** When the revisions were recorded again for the same write, otherwise zero. The later wins. */
  time: safeUint64(4),
});
export type Revisions = MessageValue<typeof revisionsWire>;

const entryWire = message("pyralog.cluster.DottedEntry", {
  actor: safeUint64(1),
  counter: safeUint64(2),
  /** Hybrid logical clock time. */
  time: safeUint64(3),
  /** A register's value, an actor's share of a counter, or an element of a set. */
  value: bytes(4),
  /** Under last-writer-wins a deletion competes with concurrent values, so it is an entry. */
  isDeletion: bool(5),
  revisions: optional(6, revisionsWire),
});
export type Entry = MessageValue<typeof entryWire>;

export const keyStateWire = message("pyralog.cluster.KeyState", {
  /** Writes that no later write has replaced, in the order of `compareEntries`. */
  entries: repeated(1, entryWire),
  /** Every write to the key that this state reflects, the entries included. */
  context: repeated(2, dotWire),
});
export type KeyState = MessageValue<typeof keyStateWire>;

export const absent: KeyState = { entries: [], context: [] };

/** A state, and the version vector of its whole replica, which extends the state's context. */
interface Side {
  readonly state: KeyState;
  readonly seen: VersionVector;
}

/** An entry survives unless one side has seen it and no longer holds it. */
export function merge(one: Side, other: Side): KeyState {
  // A new key needs no new arrays.
  const isNew = one.state === absent && !other.state.entries.some((entry) => hasSeen(one, entry));
  if (isNew) return other.state;
  const [lefts, rights] = [one.state.entries, other.state.entries];
  const entries: Entry[] = [];
  for (let [atLeft, atRight] = [0, 0]; ;) {
    const [left, right] = [lefts[atLeft], rights[atRight]];
    const order = orderOf(left, right);
    const isRight = order === 0 ? recordedAt(right) > recordedAt(left) : order > 0;
    const entry = isRight ? right : left;
    if (entry === undefined) break;
    if (order === 0 || !hasSeen(order < 0 ? other : one, entry)) entries.push(entry);
    if (order <= 0) atLeft++;
    if (order >= 0) atRight++;
  }
  return { entries, context: join(one.state.context, other.state.context) };
}

function recordedAt(entry: Entry | undefined): number {
  return entry?.revisions?.time ?? -1;
}

export function isSameRevisions(one: readonly Entry[], other: readonly Entry[]): boolean {
  return one.every((entry, at) => recordedAt(entry) === recordedAt(other[at]));
}

export function withRevisions(state: KeyState, revisions: Revisions | undefined): KeyState {
  if (state.entries.every((entry) => entry.revisions === revisions)) return state;
  const entries = state.entries.map((entry) =>
    entry.isDeletion ? entry : { ...entry, revisions },
  );
  return { entries, context: state.context };
}

function orderOf(left: Entry | undefined, right: Entry | undefined): number {
  if (left === undefined) return 1;
  return right === undefined ? -1 : compareEntries(left, right);
}

/** A collected tombstone leaves no entry, so for deletions only the key's own context counts. */
function hasSeen({ state, seen }: Side, entry: Entry): boolean {
  return covers(state.context, entry) || (!entry.isDeletion && covers(seen, entry));
}

/** Elements that one transaction adds to a set share a dot, so the value is part of the order. */
export function compareEntries(one: Entry, other: Entry): number {
  if (one.actor !== other.actor) return one.actor - other.actor;
  if (one.counter !== other.counter) return one.counter - other.counter;
  return one.value === other.value ? 0 : compareBytes(one.value, other.value);
}

export function isSameEntries(one: readonly Entry[], other: readonly Entry[]): boolean {
  return one.length === other.length && one.every((entry, at) => orderOf(entry, other[at]) === 0);
}

/** Validates a state received from another cluster. */
export function isWellFormed({ entries, context }: KeyState): boolean {
  return (
    isVersionVector(context) &&
    entries.every(
      (entry, at) =>
        entry.counter > 0 && covers(context, entry) && orderOf(entry, entries[at + 1]) < 0,
    )
  );
}

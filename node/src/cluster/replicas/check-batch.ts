/** Decodes a peer's batch and checks all of it, so that a refused batch changes nothing. */
import { ok, refused, type Result, type Work } from "@pyralog/chain/base";
import { CodecError, etcd, type DecodeRules } from "@pyralog/chain/codec";
import {
  isTombstone,
  isValueOf,
  isVersionVector,
  isWellFormed,
  keyStateWire,
  timeMax,
  withRevisions,
  type Entry,
  type KeyState,
  type Stamp,
} from "#cluster/crdt";
import {
  ClusterError,
  isInside,
  keysPerStep,
  nameFromSpan,
  spanOf,
  type KeyRange,
} from "#cluster/mvcc";
import { newestOf } from "./change-log.ts";
import type { Batch, Change } from "./commands.ts";
import type { Context } from "./context.ts";
import { describePrefix, rangeFromBounds, type Replica } from "./replica.ts";
import { recordsRevisions } from "./revisions.ts";

export interface Received {
  readonly key: string;
  readonly state: KeyState;
  /** The peer's bytes, if encoding the state would give the same. */
  readonly encoded: Uint8Array | undefined;
}

/** A transaction, or a chunk of a repair. */
export interface Part extends Stamp {
  readonly range: KeyRange;
  readonly states: ReadonlyMap<string, Received>;
}

export interface CheckedBatch {
  readonly transactions: readonly Part[];
  readonly chunks: readonly Part[];
}

/** Upper bound on the store's overhead per key. */
const keyOverheadBytes = 48;
const revisionMax = 2 ** 52;
/** Accepts only the bytes that encoding the result would give. */
const canonical: Partial<DecodeRules> = { strict: true, unknown: "reject" };

/** @yields between batches of keys */
export function* checkBatch(
  context: Context,
  { replica, batch }: { readonly replica: Replica; readonly batch: Batch },
): Work<Result<CheckedBatch, ClusterError>> {
  const transactions: Part[] = [];
  const chunks: Part[] = [];
  const form = { type: replica.type, hasRevisions: recordsRevisions(context.level(), replica) };
  const numbers = [batch.revision, batch.repaired?.generation ?? 0];
  if (!isVersionVector(batch.seen) || numbers.some((one) => one > revisionMax)) return malformed();
  for (const transaction of batch.transactions) {
    const part = yield* partOf(form, { ...transaction, range: replica.range });
    if (part === undefined) return malformed();
    transactions.push(part);
  }
  for (const chunk of batch.chunks) {
    const range = rangeFromBounds(replica, chunk);
    const part = range && (yield* partOf(form, { ...chunk, actor: 0, counter: 0, range }));
    if (part === undefined) return malformed();
    chunks.push(part);
  }
  const error = checkGrowth(context, { replica, parts: [...transactions, ...chunks] });
  return error === undefined ? ok({ transactions, chunks }) : refused(error);
}

function malformed(): Result<never, ClusterError> {
  const detail = "the peer sent changes that are malformed or outside the prefix";
  return refused(new ClusterError("REPLICA_PEER_INVALID", detail));
}

function* partOf(
  { type, hasRevisions }: Pick<Replica, "type" | "hasRevisions">,
  given: Omit<Part, "states"> & { readonly changes: readonly Change[] },
): Work<Part | undefined> {
  const { actor, counter, time, range, changes } = given;
  if (time > timeMax || (counter > 0 && !isVersionVector([{ actor, counter }]))) return undefined;
  const states = new Map<string, Received>();
  const isValid = (entry: Entry): boolean =>
    entry.time <= time && isValueOf(type, entry) && (!hasRevisions || hasValidRevisions(entry));
  for (const change of changes) {
    const received = receivedFrom(change, hasRevisions);
    if (received === undefined || !isInside(range, received.key)) return undefined;
    if (!received.state.entries.every(isValid)) return undefined;
    states.set(received.key, received);
    if (states.size % keysPerStep === 0) yield;
  }
  return { actor, counter, time, range, states };
}

function receivedFrom(change: Change, hasRevisions: boolean): Received | undefined {
  const exact = decoded(change.state, canonical);
  const sent = exact ?? decoded(change.state);
  if (sent === undefined || !isWellFormed(sent)) return undefined;
  const key = nameFromSpan(spanOf(change.key));
  const state = hasRevisions ? sent : withRevisions(sent, undefined);
  return { key, state, encoded: state === exact ? change.state : undefined };
}

function hasValidRevisions({ revisions }: Entry): boolean {
  if (revisions === undefined) return true;
  const { create, mod, version } = revisions;
  return Math.min(create, mod, version) > 0 && Math.max(create, mod, version) <= revisionMax;
}

function decoded(encoded: Uint8Array, rules?: Partial<DecodeRules>): KeyState | undefined {
  try {
    return keyStateWire.decode(encoded, rules);
  } catch (error) {
    if (error instanceof CodecError) return undefined;
    throw error;
  }
}

/** A batch that does not grow the prefix passes, even beyond the quota or under an alarm. */
function checkGrowth(
  context: Context,
  { replica, parts }: { readonly replica: Replica; readonly parts: readonly Part[] },
): ClusterError | undefined {
  const alarm = context.refusalOf({ leaseGrant: etcd.leaseGrantRequestWire.empty() });
  // Far from the quota, no key needs to be looked up.
  if (alarm === undefined && replica.bytes + growthMaxOf(parts) <= replica.quotaBytes)
    return undefined;
  const sizes = new Map<string, number>();
  for (const { states } of parts) {
    for (const { key, state } of states.values()) sizes.set(key, sizeOf(key, state));
  }
  let growth = 0;
  for (const [key, size] of sizes) {
    const before = newestOf(context.keyspace.versions.history(key))?.bytes;
    if (before === undefined) growth += size > 0 ? size + keyOverheadBytes : 0;
    else growth += size - before;
  }
  if (growth <= 0) return undefined;
  return alarm ?? checkQuota(replica, growth);
}

function growthMaxOf(parts: readonly Part[]): number {
  let growth = 0;
  for (const { states } of parts) {
    for (const { key, state } of states.values()) growth += sizeOf(key, state) + keyOverheadBytes;
  }
  return growth;
}

function sizeOf(key: string, state: KeyState): number {
  if (isTombstone(state)) return 0;
  return state.entries.reduce((sum, { value }) => sum + value.length, key.length);
}

export function checkQuota(replica: Replica, growth: number): ClusterError | undefined {
  const { bytes, quotaBytes, self } = replica;
  if (growth <= 0 || bytes + growth <= quotaBytes) return undefined;
  const detail =
    `${describePrefix(replica)} has ${bytes} of ${quotaBytes} bytes in ${self.name}; ` +
    "delete keys, or raise it there with replica add --quota";
  return new ClusterError("REPLICA_QUOTA", detail);
}

/** Turns what clients write to a replicated prefix into changes of CRDT states. */
import {
  bytesFromLatin1,
  bytesFromText,
  emptyBytes,
  latin1FromBytes,
  ok,
  refused,
  type Result,
  type Work,
} from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import {
  absent,
  afterSetChange,
  afterWrite,
  integerFrom,
  valueOf,
  withRevisions,
  type Stamp,
} from "#cluster/crdt";
import { ClusterError, keysPerStep, type Version } from "#cluster/mvcc";
import { newestOf } from "./change-log.ts";
import { commit, nextStamp, observe, show, valueIn, type Context } from "./context.ts";
import { replicaLimits } from "./limits.ts";
import { isActiveActive, isMeasured, type Replica } from "./replica.ts";
import { forgetDiscarded } from "./rejoin.ts";
import { recordsRevisions, revisionsOf } from "./revisions.ts";

type Updated = Result<Uint8Array, ClusterError>;

/**
 * Logs the open revision as one transaction per prefix that it touches. The caller must then end
 * the revision without pausing.
 * @yields between batches of keys
 */
export function* capture(context: Context): Work<void> {
  const { versions } = context.keyspace;
  const stamps = new Map<Replica, Stamp>();
  let count = 0;
  for (const version of versions.uncommitted()) {
    if (++count % keysPerStep === 0) yield;
    const { history, row, isDeletion } = version;
    const replica = context.routes.recorderOf(history.key);
    if (replica === undefined || !history.isNewest(row)) continue;
    if (isMeasured(replica, history.key))
      replica.bytes += (isDeletion ? 0 : version.bytes) - (history.at(row.main - 1)?.bytes ?? 0);
    if (!replica.isTracked) continue;
    const stamp = stamps.get(replica) ?? nextStamp(context, replica);
    stamps.set(replica, stamp);
    logWrite(context, { replica, version, stamp });
  }
  for (const [replica, stamp] of stamps) {
    observe(replica, stamp);
    context.changed(replica);
  }
  context.log.endRevision();
  yield* forgetDiscarded(context, stamps.keys());
}

function logWrite(
  context: Context,
  write: { readonly replica: Replica; readonly version: Version; readonly stamp: Stamp },
): void {
  const { replica, version, stamp } = write;
  const { type, seen } = replica;
  const { key } = version.history;
  const value = version.isDeletion ? undefined : valueIn(context, version);
  // A tombstone that was collected here is replaced too, on peers that still have it.
  const before = context.log.stateOf(key) ?? { entries: [], context: seen };
  const written = afterWrite(before, { type, stamp, value });
  const isRecorded = recordsRevisions(context.level(), replica);
  const state = isRecorded ? withRevisions(written, revisionsOf(version, before)) : written;
  const cause = { actor: stamp.actor, counter: stamp.counter, time: stamp.time, source: 0 };
  context.log.write(replica, { key, state, cause });
}

/**
 * Starts keeping CRDT states for the prefix's keys.
 * @yields between batches of keys
 */
export function* track(context: Context, replica: Replica): Work<void> {
  if (replica.isTracked) return;
  yield* context.sweeps.finishOverlapping(replica.range);
  replica.isTracked = true;
  replica.trackingFrom = replica.prefix;
  replica.hasRevisions = recordsRevisions(context.level(), replica);
  yield* trackMore(context, replica);
}

/**
 * Creates states for a batch of preexisting keys; clients can write between batches. These states
 * get the earliest time, so any real write wins.
 * @yields between batches of keys
 */
export function* trackMore(context: Context, replica: Replica): Work<void> {
  if (replica.trackingFrom.length === 0) return;
  const range = { from: latin1FromBytes(replica.trackingFrom), to: replica.range.to };
  const first = nextStamp(context, replica);
  let [count, bytes, next] = [0, 0, ""];
  const isFull = (): boolean =>
    count >= replicaLimits.trackedKeysMax || bytes >= replicaLimits.trackedBytesMax;
  // Key by key, because members differ in the deleted keys that their batches still hold.
  for (const batch of context.keyspace.versions.batches(range)) {
    for (const version of batch.flatMap((history) => newestOf(history) ?? [])) {
      const { key } = version.history;
      if (isFull()) next ||= key;
      if (isFull() || context.log.stateOf(key) !== undefined) continue;
      // One dot per key, so that an initial copy's backlog is a count of keys.
      const stamp = { actor: first.actor, counter: first.counter + count++, time: 1 };
      logWrite(context, { replica, version, stamp });
      bytes += version.bytes;
    }
    if (next !== "") break;
    yield;
  }
  observe(replica, { ...first, counter: first.counter + count - 1 });
  replica.trackingFrom = bytesFromLatin1(next);
  context.log.endRevision();
  // These changes are not transactions: peers get them through a repair.
  replica.trimmed = replica.logged;
}

/**
 * Writes a plain put, which `capture` logs like a client's.
 * @yields as a put
 */
export function* increment(context: Context, { key, delta }: etcd.IncrementRequest): Work<Updated> {
  const replica = authorized(context, { key, type: etcd.replicaType.counter });
  if (replica.kind === "refused") return replica;
  const sum = (integerFrom(shownAt(context, latin1FromBytes(key)) ?? emptyBytes) ?? 0n) + delta;
  if (BigInt.asIntN(64, sum) !== sum) {
    return refused(new ClusterError("REPLICA_VALUE_INVALID", "the counter would exceed 64 bits"));
  }
  const value = bytesFromText(String(sum));
  const answer = yield* context.answer({ put: { ...etcd.putRequestWire.empty(), key, value } });
  return answer.kind === "refused" ? answer : ok(value);
}

export function changeSet(context: Context, request: etcd.ChangeSetRequest): Updated {
  const found = authorized(context, { key: request.key, type: etcd.replicaType.set });
  if (found.kind === "refused") return found;
  const [replica, key] = [found.value, latin1FromBytes(request.key)];
  const stamp = nextStamp(context, replica);
  // A set that was there before replication may have no state yet.
  const before =
    context.log.stateOf(key) ??
    afterWrite(absent, { type: replica.type, stamp, value: shownAt(context, key) });
  const state = afterSetChange(before, { ...request, stamp });
  const value = valueOf(replica.type, state);
  const { setElementBytesMax, setBytesMax } = replicaLimits;
  const isLong = request.add.some((one) => bytesFromText(one).length > setElementBytesMax);
  if (isLong || (request.add.length > 0 && (value?.length ?? 0) > setBytesMax)) {
    const detail = `an element has at most ${setElementBytesMax} bytes, a set ${setBytesMax}`;
    return refused(new ClusterError("REPLICA_VALUE_INVALID", detail));
  }
  if (request.add.length > 0 || state.entries.length < before.entries.length) {
    context.log.write(replica, { key, state, cause: { ...stamp, source: 0 } });
    show(context, { replica, key, value });
    observe(replica, stamp);
    commit(context);
    context.changed(replica);
  }
  return ok(value ?? bytesFromText("[]"));
}

function shownAt(context: Context, key: string): Uint8Array | undefined {
  const version = newestOf(context.keyspace.versions.history(key));
  return version && valueIn(context, version);
}

/** The user must be allowed to write the key and, since the value is returned, to read it. */
function authorized(
  context: Context,
  { key, type }: { readonly key: Uint8Array; readonly type: number },
): Result<Replica, ClusterError> {
  const put = { ...etcd.putRequestWire.empty(), key, prevKv: true };
  const error = context.refusalOf({ header: context.entry.header, put });
  if (error !== undefined) return refused(error);
  const replica = context.routes.holderOf(latin1FromBytes(key));
  if (replica !== undefined && isActiveActive(replica) && replica.type === type) return ok(replica);
  const name = type === etcd.replicaType.set ? "set" : "counter";
  const detail = `use a key under a prefix added with --mode active-active --type ${name}`;
  return refused(new ClusterError("REPLICA_TYPE_WRONG", detail));
}

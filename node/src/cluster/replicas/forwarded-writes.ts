/**
 * Writes that peers forward to this home. The result of each id is recorded, refusals too, so a
 * retry gets the same result and never a second effect (Ongaro's dissertation, section 6.3).
 */
import { emptyBytes, equalBytes, latin1FromBytes, type Work } from "@pyralog/chain/base";
import { etcd, message, safeUint64 } from "@pyralog/chain/codec";
import { absent, winnerOf } from "#cluster/crdt";
import {
  authorOf,
  ClusterError,
  DeferredAnswer,
  type Answer,
  type MachineStore,
} from "#cluster/mvcc";
import { newestOf } from "./change-log.ts";
import { checkQuota } from "./check-batch.ts";
import { forwardedResultWire, type ForwardedResult, type ForwardedWrite } from "./commands.ts";
import type { Context } from "./context.ts";
import { replicaLimits } from "./limits.ts";
import { capture } from "./local-writes.ts";
import { isRevisionCompare, putsOf, type Request } from "./requests.ts";

interface Forwarded {
  readonly peer: string;
  readonly write: ForwardedWrite;
}

const sessionWire = message("pyralog.cluster.ForwardSession", {
  floor: safeUint64(1),
  usedAtMs: safeUint64(2),
});

/** Old results are dropped each time the floor rises by this much. */
const droppedEvery = 64;

/**
 * Returns an encoded `ForwardedResult`.
 * @yields as the write does
 */
export function* applyForwarded(context: Context, forwarded: Forwarded): Work<Uint8Array> {
  const { peer, write } = forwarded;
  const name = `${resultsOf(`${peer}/${write.session}`)}${write.sequence}`;
  const known = context.store.get(name);
  if (known !== undefined) return known;
  if (!admit(context, forwarded)) return encoded(refusal(new ClusterError("REQUESTS_TOO_MANY")));
  const result = yield* carryOut(context, forwarded);
  const isKept = result.response.length <= replicaLimits.keptResponseBytesMax;
  const kept = encoded(isKept ? result : refusal(new ClusterError("REPLICA_RESPONSE_LOST")));
  context.store.set(name, kept);
  return isKept ? kept : encoded(result);
}

/** False for a write below the session's floor, which nobody waits for, or too far above it. */
function admit({ store, entry }: Context, { peer, write }: Forwarded): boolean {
  const id = `${peer}/${write.session}`;
  const stored = store.get(sessionsFolder + id);
  const known = stored === undefined ? undefined : sessionWire.decode(stored);
  const floor = Math.max(known?.floor ?? 0, write.floor);
  if (write.sequence < floor || write.sequence > floor + replicaLimits.forwardWindow) return false;
  if (known !== undefined && floor < known.floor + droppedEvery) return true;
  if (known === undefined) makeRoom(store, peer);
  for (const [name] of store.scan(resultsOf(id))) {
    if (Number(name.slice(resultsOf(id).length)) < floor) store.delete(name);
  }
  const usedAtMs = entry.proposedAtMs;
  store.set(sessionsFolder + id, sessionWire.encode({ floor, usedAtMs }).slice());
  return true;
}

function makeRoom(store: MachineStore, peer: string): void {
  const sessions = store
    .scan(`${sessionsFolder}${peer}/`)
    .map(([name, value]) => ({ name, ...sessionWire.decode(value) }))
    .toSorted((one, other) => other.usedAtMs - one.usedAtMs);
  for (const { name } of sessions.slice(replicaLimits.forwardSessionsMax - 1)) {
    store.delete(name);
    const results = store.scan(resultsOf(name.slice(sessionsFolder.length)));
    for (const [result] of results) store.delete(result);
  }
}

const sessionsFolder = "replicas/session/";
const resultsOf = (session: string): string => `replicas/result/${session}/`;

function* carryOut(context: Context, { peer, write }: Forwarded): Work<ForwardedResult> {
  const { put, deleteRange, txn } = write;
  const request: Request = { put, deleteRange, txn: txn && translated(context, { txn, write }) };
  const served = context.routes.servedTo(peer, request);
  if (served.kind === "refused") return refusal(served.error);
  for (const replica of served.value) {
    const error = checkQuota(replica, growthOf(context, { request, prefix: replica.key }));
    if (error !== undefined) return refusal(error);
  }
  context.keyspace.versions.author = context.routes.shards.get(peer)
    ? authorOf("client", { user: write.user })
    : authorOf("peer", { source: peer });
  const answer = yield* context.answer(request);
  if (answer.kind === "refused") {
    // Another cluster's release may not know the code.
    const isUnknown = answer.error.code === "KEY_LOCKED" && !context.routes.shards.get(peer);
    return refusal(isUnknown ? new ClusterError("KEY_HELD") : answer.error);
  }
  yield* capture(context);
  context.endRevision();
  const response = yield* responseOf(answer.value);
  if (response === undefined) return refusal(new ClusterError("REPLICA_RESPONSE_LOST"));
  const positions = served.value.map(({ prefix, seen }) => ({ prefix, seen }));
  const { revision } = context.keyspace.versions;
  return { code: "", detail: "", response, revision, positions };
}

function growthOf(
  { keyspace }: Context,
  { request, prefix }: { readonly request: Request; readonly prefix: string },
): number {
  let growth = 0;
  for (const { key, value } of putsOf(request)) {
    const name = latin1FromBytes(key);
    if (!name.startsWith(prefix)) continue;
    const before = newestOf(keyspace.versions.history(name))?.bytes ?? 0;
    growth += Math.max(0, key.length + value.length - before);
  }
  return growth;
}

/**
 * Returns undefined if the response is too large to send.
 * @yields between steps of encoding
 */
function* responseOf(answer: Answer): Work<Uint8Array | undefined> {
  if (answer.kind === "put") return etcd.putResponseWire.encode(answer.response);
  if (!(answer instanceof DeferredAnswer)) return emptyBytes;
  try {
    return yield* answer.encode(undefined, replicaLimits.forwardedBytesMax);
  } catch (error) {
    if (error instanceof ClusterError && error.code === "RESPONSE_TOO_LARGE") return undefined;
    throw error;
  }
}

/** Replaces each compare of a revision that is local to the peer with one of a fixed result. */
function translated(
  context: Context,
  { txn, write }: { readonly txn: etcd.TxnRequest; readonly write: ForwardedWrite },
): etcd.TxnRequest {
  if (write.views.length === 0) return txn;
  const branch = (operations: readonly etcd.RequestOp[]): readonly etcd.RequestOp[] =>
    operations.map((operation) => ({
      ...operation,
      requestTxn: operation.requestTxn && translated(context, { txn: operation.requestTxn, write }),
    }));
  const compare = txn.compare.map((one) => translatedCompare(context, { compare: one, write }));
  return { compare, success: branch(txn.success), failure: branch(txn.failure) };
}

function translatedCompare(
  { log, keyspace }: Context,
  { compare, write }: { readonly compare: etcd.Compare; readonly write: ForwardedWrite },
): etcd.Compare {
  const key = latin1FromBytes(compare.key);
  const view = write.views.find((one) => equalBytes(one.key, compare.key));
  const exists = newestOf(keyspace.versions.history(key)) !== undefined;
  if (view === undefined || !exists || !isRevisionCompare(compare)) return compare;
  const winner = winnerOf(log.stateOf(key) ?? absent);
  const isSame = winner?.actor === view.actor && winner.counter === view.counter;
  const isMod = compare.target === etcd.compareTarget.mod;
  const operand = Number(isMod ? compare.modRevision : compare.version);
  // A write that the peer does not have yet will get a higher revision than any it has.
  const own = isSame ? view[isMod ? "modRevision" : "version"] : Number.POSITIVE_INFINITY;
  return fixed(compare.key, holds(compare.result, own - operand));
}

function holds(result: number, difference: number): boolean {
  const { equal, notEqual, greater, less } = etcd.compareResult;
  if (result === equal) return difference === 0;
  if (result === notEqual) return difference !== 0;
  return result === greater ? difference > 0 : result !== less || difference < 0;
}

/** A compare with a constant result. The key must exist. */
function fixed(key: Uint8Array, isTrue: boolean): etcd.Compare {
  const result = isTrue ? etcd.compareResult.greater : etcd.compareResult.equal;
  return { ...etcd.compareWire.empty(), key, result, target: etcd.compareTarget.version };
}

function refusal({ code, detail }: ClusterError): ForwardedResult {
  return { ...forwardedResultWire.empty(), code, detail };
}

function encoded(result: ForwardedResult): Uint8Array {
  return forwardedResultWire.encode(result).slice();
}

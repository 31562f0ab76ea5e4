/**
 * The queue behind etcd's locks and elections (its client/v3/concurrency): each waiter has a leased
 * key under the name, and the oldest key holds the turn.
 */
import { assert, bytesFromText, concatBytes, defined, emptyBytes } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import type { ClusterHandler } from "./cluster-handler.ts";
import type { Caller } from "#api/grpc";
import { grantLease } from "./services/lease.ts";

/** The TTL of the lease that the server grants to a caller without one. */
const leaseSeconds = 60n;

export interface Turn {
  readonly key: Uint8Array;
  /** The key's create revision; the lowest holds the turn. */
  readonly revision: bigint;
  readonly lease: bigint;
}

interface Asked<Request> {
  readonly request: Request;
  readonly caller: Caller;
}

export function keysUnder(name: Uint8Array): Pick<etcd.RangeRequest, "key" | "rangeEnd"> {
  return {
    key: concatBytes([name, bytesFromText("/")]),
    // The character after the slash.
    rangeEnd: concatBytes([name, bytesFromText("0")]),
  };
}

/** Waits for the caller's turn. A caller that gives up has its key deleted. */
export async function takeTurn(
  handler: ClusterHandler,
  asked: Asked<{
    readonly name: Uint8Array;
    readonly lease: bigint;
    readonly value: Uint8Array;
  }>,
): Promise<Turn> {
  const { request, caller } = asked;
  const turn = await queueUp(handler, asked);
  try {
    await othersGone(handler, { request: { name: request.name, before: turn.revision }, caller });
    return turn;
  } catch (error) {
    await giveUpTurn(handler, { request: turn, caller });
    throw error;
  }
}

async function queueUp(
  handler: ClusterHandler,
  { request, caller }: Parameters<typeof takeTurn>[1],
): Promise<Turn> {
  const { name, value } = request;
  const granting = { request: { id: 0n, ttl: leaseSeconds }, caller };
  const lease = request.lease === 0n ? (await grantLease(handler, granting)).id : request.lease;
  const key = concatBytes([keysUnder(name).key, bytesFromText(lease.toString(16))]);
  const requestPut = { ...etcd.putRequestWire.empty(), key, value, lease };
  const requestRange = { ...etcd.rangeRequestWire.empty(), key };
  const operation = etcd.requestOpWire.empty();
  const txn = {
    compare: [createdAt(key, 0n)],
    success: [{ ...operation, requestPut }],
    failure: [{ ...operation, requestRange }],
  };
  const outcome = await handler.propose({ txn }, caller);
  assert(outcome.kind === "txn", "a transaction is answered as one");
  const { succeeded, responses } = outcome.response;
  if (succeeded) return { key, revision: BigInt(outcome.revision), lease };
  // This lease is already queued.
  const known = defined(responses[0]?.responseRange?.kvs[0], "the key that exists was read");
  return { key, revision: known.createRevision, lease };
}

/** Waits for the newest earlier key to go, then checks again, so each deletion wakes one waiter. */
async function othersGone(
  handler: ClusterHandler,
  { request, caller }: Asked<{ readonly name: Uint8Array; readonly before: bigint }>,
): Promise<void> {
  for (;;) {
    const range = {
      ...etcd.rangeRequestWire.empty(),
      ...keysUnder(request.name),
      sortTarget: etcd.sortTarget.create,
      sortOrder: etcd.sortOrder.descend,
      maxCreateRevision: request.before - 1n,
    };
    const { kv: other, revision } = await firstOf(handler, { request: range, caller });
    if (other === undefined) return;
    const filters = [etcd.watchFilter.noput];
    const deletion = { key: other.key, filters, startRevision: BigInt(revision + 1) };
    await changed(handler, { request: deletion, caller });
  }
}

/** Undefined if the key was deleted meanwhile, even if its lease id was granted again. */
export async function keyOfTurn(
  handler: ClusterHandler,
  { request: { key, revision }, caller }: Asked<Turn>,
): Promise<etcd.KeyValue | undefined> {
  const request = { ...etcd.rangeRequestWire.empty(), key };
  const { kv } = await firstOf(handler, { request, caller });
  return kv?.createRevision === revision ? kv : undefined;
}

/** The first key that the range matches, on whichever shard, and the revision of that read. */
export async function firstOf(
  handler: ClusterHandler,
  { request, caller }: Asked<etcd.RangeRequest>,
): Promise<{ readonly kv: etcd.KeyValue | undefined; readonly revision: number }> {
  const range = { ...request, limit: 1n };
  const { replicator, backend } = handler;
  const isElsewhere = replicator?.isUnified({ range }) === true && replicator.isRemote({ range });
  const encoded = isElsewhere ? await handler.readRemote({ range }, caller) : undefined;
  if (encoded !== undefined) {
    const { kvs, header } = etcd.rangeResponseWire.decode(encoded);
    return { kv: kvs[0], revision: Number(header?.revision) };
  }
  handler.assertAllowed({ range }, caller);
  return { kv: backend.machine.first(range), revision: backend.machine.revision };
}

/** Deletes the key only if it is unchanged: the lease may have expired and been reused. */
export async function giveUpTurn(
  handler: ClusterHandler,
  { request: { key, revision }, caller }: Asked<Pick<Turn, "key" | "revision">>,
): Promise<number> {
  const requestDeleteRange = { ...etcd.deleteRangeRequestWire.empty(), key };
  const success = [{ ...etcd.requestOpWire.empty(), requestDeleteRange }];
  const txn = { compare: [createdAt(key, revision)], success, failure: [] };
  return (await handler.propose({ txn }, caller)).revision;
}

export function createdAt(key: Uint8Array, createRevision: bigint): etcd.Compare {
  const target = etcd.compareTarget.create;
  return { ...etcd.compareWire.empty(), key, target, createRevision, rangeEnd: emptyBytes };
}

/**
 * Resolves with the first event of a watch, or sooner if the keys must be read again.
 * @throws GrpcError once the caller is gone
 */
export async function changed(
  { replicator, backend }: ClusterHandler,
  { request, caller: { signal } }: Asked<Partial<etcd.WatchCreateRequest>>,
): Promise<void> {
  const whole = { ...etcd.watchCreateRequestWire.empty(), ...request };
  const range = { ...etcd.rangeRequestWire.empty(), key: whole.key, rangeEnd: whole.rangeEnd };
  const isUnified = (): boolean => replicator?.isUnified({ range }) === true;
  const reads = isUnified() ? replicator?.sharding.reads : undefined;
  let woken = Promise.withResolvers<void>();
  const wake = (): void => woken.resolve();
  const watcher =
    reads === undefined ? backend.machine.watch(whole, wake) : await reads.watch(whole, wake);
  signal.addEventListener("abort", wake);
  try {
    // A watch from before the shards were unified would not follow its keys.
    while (isUnified() === (reads !== undefined)) {
      signal.throwIfAborted();
      woken = Promise.withResolvers();
      if (watcher.take(1) !== undefined) return;
      await woken.promise;
    }
  } finally {
    watcher.cancel();
    signal.removeEventListener("abort", wake);
  }
}

import { emptyBytes, type Work } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { counterOf, hashOf, join, tick, type Stamp } from "#cluster/crdt";
import {
  deleteKey,
  keysPerStep,
  rangeUnder,
  spanFromName,
  spanOf,
  type KeyRange,
  type Version,
} from "#cluster/mvcc";
import { newestOf, type ChangeLog } from "./change-log.ts";
import type { ConflictLog } from "./conflict-log.ts";
import type { Host } from "./host.ts";
import { isMeasured, takeoverFolder, type Replica } from "./replica.ts";
import type { Routes } from "./routes.ts";
import type { Sweeps } from "./sweeps.ts";

export interface Context extends Host {
  readonly log: ChangeLog;
  readonly routes: Routes;
  readonly conflicts: ConflictLog;
  readonly sweeps: Sweeps;
  entry: etcd.InternalRaftRequest;
  /** Called after the shard map has changed. */
  readonly followMap: () => Work<void> | readonly [];
  /** Notifies the driver. */
  readonly changed: (replica: Replica) => void;
}

/** A pseudo-random number derived from the entry's id, which is random for each run of a member. */
export function draw({ entry }: Context, { self, actor, key }: Replica): number {
  return 1 + (hashOf(`${self.id} ${key} ${actor} ${entry.id} ${entry.proposedAtMs}`) % 2 ** 48);
}

/** Peers then treat this cluster as new, and both directions start with a repair. */
export function renewActor(context: Context, replica: Replica): void {
  replica.formerActor = replica.actor;
  replica.actor = draw(context, replica);
  for (const link of replica.links) link.cursor = 0;
}

/** @yields between batches of keys */
export function* untrack(context: Context, replica: Replica): Work<void> {
  replica.isTracked = false;
  replica.trackingFrom = emptyBytes;
  renewActor(context, replica);
  replica.tombstones = 0;
  yield* clearTakeover(context, { replica });
  yield* context.sweeps.begin({ prefix: replica.key, isKeys: false });
}

/**
 * Deletes what a takeover has left in the map. Returns false if there were more than `max` entries.
 * @yields between batches of entries
 */
export function* clearTakeover(
  { map }: Context,
  { replica, max = Infinity }: { readonly replica: Replica; readonly max?: number },
): Work<boolean> {
  let count = 0;
  for (const [name] of map.within(rangeUnder(takeoverFolder(replica)))) {
    if (count++ === max) return false;
    map.delete(name);
    if (count % keysPerStep === 0) yield;
  }
  return true;
}

/** The stamp for the next local transaction. */
export function nextStamp({ entry }: Context, { actor, seen, clock }: Replica): Stamp {
  return { actor, counter: counterOf(seen, actor) + 1, time: tick(clock, entry.proposedAtMs) };
}

/** Records a transaction as applied. Its revisions must end before the next pause. */
export function observe(replica: Replica, { actor, counter, time }: Stamp): void {
  if (counter > 0) replica.seen = join(replica.seen, [{ actor, counter }]);
  replica.clock = Math.max(replica.clock, time);
}

export function commit(context: Context): void {
  context.log.endRevision();
  context.endRevision();
}

/** Writes a merged value, or deletes the key, in the keyspace that clients read. */
export function show(
  { keyspace }: Context,
  change: {
    readonly replica: Replica;
    readonly key: string;
    readonly value?: Uint8Array | undefined;
    /** The key's version at its home, and its create revision if that is not the local one. */
    readonly version?: number | undefined;
    readonly created?: number | undefined;
  },
): void {
  const { replica, key, value, version, created } = change;
  const { versions, leases } = keyspace;
  const before = newestOf(versions.history(key));
  if (isMeasured(replica, key)) replica.bytes -= before?.bytes ?? 0;
  if (value === undefined) {
    if (before !== undefined) deleteKey(keyspace, before.history);
    return;
  }
  const put = { key: spanFromName(key), value: spanOf(value), lease: 0n };
  const bytesBefore = versions.bytes;
  // A spread with further fields would take a slow path in V8.
  if (version === undefined) versions.put(key, put);
  else versions.putCopy(key, { key: put.key, value: put.value, lease: 0n, version, created });
  leases.attach(key, 0n);
  if (isMeasured(replica, key)) replica.bytes += versions.bytes - bytesBefore;
}

export function valueIn({ keyspace }: Context, { row }: Version): Uint8Array {
  return etcd.keyValueWire.decode(keyspace.versions.encoded(row)).value;
}

/**
 * Visits the keys that clients see in a range.
 * @yields between batches of keys
 */
export function* eachKey(
  { keyspace }: Context,
  { range, visit }: { readonly range: KeyRange; readonly visit: (version: Version) => void },
): Work<void> {
  for (const batch of keyspace.versions.batches(range)) {
    for (const history of batch) {
      const version = newestOf(history);
      if (version !== undefined) visit(version);
    }
    yield;
  }
}

export function hasLeasedKeys({ keyspace }: Context, range: KeyRange): boolean {
  return keyspace.leases.leasedIn(range).next().done !== true;
}

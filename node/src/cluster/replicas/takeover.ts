/**
 * A new home rewrites every key after its current revision, so that none of the old home's matches:
 * equal revisions stay equal, and all keep their order. It sorts the keys by revision in the stored
 * map, and then rewrites them, one batch per entry; requests for other keys pass in between.
 */
import { bytesFromLatin1, emptyBytes, latin1FromBytes, type Work } from "@pyralog/chain/base";
import { absent, winnerOf } from "#cluster/crdt";
import { keysPerStep, rangeUnder, sortable, type Version } from "#cluster/mvcc";
import { newestOf } from "./change-log.ts";
import { clearTakeover, show, valueIn, type Context } from "./context.ts";
import { replicaLimits } from "./limits.ts";
import { takeoverFolder, takeoverWire, type Replica, type Takeover } from "./replica.ts";

/** Added to a version that cannot be preserved, so that it exceeds any that a client has read. */
export const versionGap = 2 ** 32;
/** Sorts keys with recorded revisions after all keys that lack them. */
const recordedShift = 2 ** 52;
const revisionLength = sortable(0).length;

/**
 * `sorted` has an entry `MOD KEY` for each key, which holds its create revision and version, and an
 * entry `CREATE` for each create revision. `renumbered` holds what the latter have become.
 */
function foldersOf(replica: Replica): { readonly sorted: string; readonly renumbered: string } {
  const folder = takeoverFolder(replica);
  return { sorted: `${folder}s`, renumbered: `${folder}r` };
}

interface Batch {
  readonly replica: Replica;
  readonly takeover: Takeover;
  /** What is left of this entry's share. */
  keys: number;
  bytes: number;
}

/**
 * Versions become the old home's plus `gap`.
 * @yields between batches of keys
 */
export function* beginTakeover(
  context: Context,
  { replica, gap }: { readonly replica: Replica; readonly gap: number },
): Work<void> {
  yield* clearTakeover(context, { replica });
  // An external etcd numbers its keys itself, and shows its revisions to no other cluster.
  const sortingFrom = context.isExternal ? emptyBytes : replica.prefix;
  replica.takeover = { ...takeoverWire.empty(), sortingFrom, gap, hasRevisions: gap === 0 };
  yield* continueTakeover(context, { replica, takeover: replica.takeover });
}

/**
 * Does one entry's share of the work. The replica serves once all is done.
 * @yields between batches of keys
 */
export function* continueTakeover(
  context: Context,
  { replica, takeover }: Pick<Batch, "replica" | "takeover">,
): Work<void> {
  const { trackedKeysMax: keys, trackedBytesMax: bytes } = replicaLimits;
  const batch = { replica, takeover, keys, bytes };
  if (takeover.sortingFrom.length > 0) yield* sortMore(context, batch);
  if (takeover.sortingFrom.length > 0 || !(yield* rewriteMore(context, batch))) return;
  if (!(yield* clearTakeover(context, { replica, max: 8 * keys }))) return;
  replica.takeover = undefined;
  replica.hasRevisions = takeover.hasRevisions;
  replica.recordingFrom = emptyBytes;
  replica.revisionFloor = context.keyspace.versions.revision - 1;
  replica.isServing = true;
}

function* sortMore(context: Context, batch: Batch): Work<void> {
  const { replica, takeover } = batch;
  const range = { from: latin1FromBytes(takeover.sortingFrom), to: replica.range.to };
  for (const histories of context.keyspace.versions.batches(range)) {
    for (const version of histories.flatMap((history) => newestOf(history) ?? [])) {
      if (batch.keys <= 0 || batch.bytes <= 0) {
        takeover.sortingFrom = bytesFromLatin1(version.history.key);
        return;
      }
      sortKey(context, { batch, version });
    }
    yield;
  }
  takeover.sortingFrom = emptyBytes;
}

function sortKey(
  { log, map }: Context,
  { batch, version }: { readonly batch: Batch; readonly version: Version },
): void {
  const { key, created, count } = version.history;
  const recorded = winnerOf(log.stateOf(key) ?? absent)?.revisions;
  const old = recorded ?? { create: created, mod: version.main, version: count + versionGap };
  const shift = recorded === undefined ? 0 : recordedShift;
  const [create, mod] = [Math.min(old.create, old.mod) + shift, old.mod + shift];
  const { sorted } = foldersOf(batch.replica);
  map.set(sorted + sortable(mod) + key, sortable(create) + String(old.version));
  if (create < mod) map.set(sorted + sortable(create), "");
  batch.takeover.hasRevisions &&= recorded !== undefined;
  spend(batch, version.bytes);
}

/**
 * Returns whether all keys are rewritten. Only a revision larger than any request's is divided.
 * @yields between batches of keys
 */
function* rewriteMore(context: Context, batch: Batch): Work<boolean> {
  const { map, keyspace } = context;
  const { sorted, renumbered } = foldersOf(batch.replica);
  let [open, revision] = ["", keyspace.versions.revision];
  for (const [name, value] of map.within(rangeUnder(sorted))) {
    const old = name.slice(sorted.length, sorted.length + revisionLength);
    if (old !== open || isOverdrawn(batch)) {
      context.endRevision();
      // A create revision that is no key's last has written nothing.
      keyspace.versions.skipTo(revision);
      if (batch.keys <= 0 || batch.bytes <= 0) return false;
      [open, revision] = [old, keyspace.versions.next];
    }
    const key = name.slice(sorted.length + revisionLength);
    map.delete(name);
    if (key === "") {
      map.set(renumbered + old, String(revision));
      spend(batch, 0);
      continue;
    }
    const create = value.slice(0, revisionLength);
    const created = create === old ? revision : Number(map.get(renumbered + create));
    rewriteKey(context, { batch, key, created, version: Number(value.slice(revisionLength)) });
    if (batch.keys % keysPerStep === 0) yield;
  }
  context.endRevision();
  return true;
}

function rewriteKey(
  context: Context,
  given: { readonly batch: Batch; readonly key: string } & Record<"created" | "version", number>,
): void {
  const { batch, key, created, version } = given;
  const { replica, takeover } = batch;
  // A late write from another peer may have deleted the key.
  const newest = newestOf(context.keyspace.versions.history(key));
  spend(batch, newest?.bytes ?? 0);
  if (newest === undefined) return;
  const value = valueIn(context, newest);
  show(context, { replica, key, value, version: version + takeover.gap, created });
}

function spend(batch: Batch, bytes: number): void {
  batch.keys--;
  batch.bytes -= bytes;
  batch.replica.rewritten++;
}

function isOverdrawn({ keys, bytes }: Batch): boolean {
  return keys < -8 * replicaLimits.trackedKeysMax || bytes < -8 * replicaLimits.trackedBytesMax;
}

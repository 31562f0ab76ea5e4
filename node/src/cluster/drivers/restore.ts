/** Creates the first member of a new cluster from a backup. */
import { ChainError, concatBytes, emptyBytes, equalBytes } from "@pyralog/chain/base";
import { CodecError, type etcd, type Message } from "@pyralog/chain/codec";
import {
  memberIdOf,
  peerFromUrl,
  reservedIdsFromEntry,
  reservedIdsKey,
  restoredNote,
} from "#cluster/machine";
import {
  decodeState,
  encodeState,
  stateKey,
  tableKeyBytesMax,
  type TableState,
} from "#cluster/mvcc";
import { replicaLimits, replicasRestoredNote, shardStateKey } from "#cluster/replicas";
import type { Clock, Entropy, Table, TableWrite } from "#ports";
import { GroupTable } from "#cluster/stores";
import { backupMagic, lengthBytes, recordWire } from "./backup.ts";
import { isRelated, restoredLineage, supersedes, type Lineage } from "./membership/lineage.ts";
import {
  aboutKey,
  aboutWire,
  firstPlace,
  lineageOf,
  randomClusterId,
  type About,
  type Restore,
} from "./saved-state.ts";

/** - `BACKUP_UNKNOWN`: another program wrote the file, or it is truncated. */
export class BackupError extends ChainError<"BACKUP_UNKNOWN"> {}

/** Each batch is synced, so large ones are faster. */
const batchBytes = 4 * 1024 * 1024;
/** Far above any real record. A damaged length must not fill memory before the hash is known. */
const recordBytesMax = 512 * 1024 * 1024;
const formerMembersMax = 32;
const unseenWritesMax = 2 ** 32;

/** A home directory's record of the cluster that it belonged to before the restore. */
export interface Replaced {
  readonly lineage: Lineage;
  readonly peerUrls: readonly string[];
  readonly revision: number;
}

interface RestoreParts {
  /** Must be empty. */
  readonly table: Table;
  /** The backup, with its checksum already verified. If undefined, the new cluster is empty. */
  readonly file: AsyncIterable<Uint8Array> | undefined;
  readonly member: etcd.Member;
  readonly clock: Clock;
  readonly entropy: Entropy;
  /** Must exceed all id epochs known to have been used since the backup. */
  readonly idEpochMin?: number;
  readonly replaced?: readonly Replaced[];
  /** By default, fences the home's cluster and the backup's, if this node was still in them. */
  readonly fence?: boolean | undefined;
  /** Extra revisions to skip. Zero also disables the automatic skip. */
  readonly bumpRevision?: number | undefined;
  readonly markCompacted?: boolean | undefined;
  /** A revision that the cluster is known to have reached after the backup. */
  readonly revisionReached?: number | undefined;
}

export interface Restored {
  /** The new cluster's id epoch, which is above the backup's. */
  readonly idEpoch: number;
  readonly revision: number;
  /** The other former members, split by whether they will be fenced. */
  readonly fenced: readonly string[];
  readonly unfenced: readonly string[];
  /** The former shards whose keys the backup held too. */
  readonly mergedShards: readonly string[];
}

export async function restoreState(parts: RestoreParts): Promise<Restored> {
  const { file, member } = parts;
  const table = await GroupTable.open(parts.table);
  const about =
    file === undefined ? { ...aboutWire.empty(), ...firstPlace } : await copy(file, table);
  const clusterId = randomClusterId(parts.entropy);
  const backup = { about, revision: stateIn(table).revision };
  const { unfenced, ...restore } = restoreOf(parts, { ...backup, clusterId });
  // The log and the terms restart after that entry. All keys are in one partition.
  const own = {
    ...aboutWire.empty(),
    index: about.index,
    term: firstPlace.term,
    confState: { ...aboutWire.empty().confState, voters: [Number(member.id)] },
    members: [member],
    clusterId,
    restore,
  };
  const { ids, notes } = reservedIdsFromEntry(table.reader().getSync(reservedIdsKey));
  ids.raiseEpoch(parts.idEpochMin);
  const { mergedShards } = about;
  const isSharded = mergedShards.length > 0 || table.reader().getSync(shardStateKey) !== undefined;
  const state = bumped(stateIn(table), { ...parts, isSharded });
  await table.write([
    { key: aboutKey, value: aboutWire.encode(own) },
    { key: stateKey, value: encodeState(state) },
    // Notes that the chain has advanced since the backup.
    ...(file === undefined ? [] : [restoredNote, replicasRestoredNote]),
    ...notes.takeWrites(),
  ]);
  const fenced = restore.formerPeerUrls;
  return { idEpoch: ids.epoch, revision: state.revision, fenced, unfenced, mergedShards };
}

/** Reads the previous cluster from a member's table; undefined if the table is empty. */
export async function loadReplaced(
  stored: Table,
): Promise<(Replaced & { readonly idEpoch: number }) | undefined> {
  const table = await GroupTable.open(stored);
  const saved = table.reader().getSync(aboutKey);
  if (saved === undefined) return undefined;
  const about = aboutWire.decode(saved);
  if (about.index === 0) return undefined;
  const { ids } = reservedIdsFromEntry(table.reader().getSync(reservedIdsKey));
  return { ...replacedFrom(about), revision: stateIn(table).revision, idEpoch: ids.epoch };
}

/** Copies a backup into an empty table unchanged, so that later entries can be applied to it. */
export async function unpackState(file: AsyncIterable<Uint8Array>, into: Table): Promise<void> {
  const table = await GroupTable.open(into);
  await table.write([{ key: aboutKey, value: aboutWire.encode(await copy(file, table)) }]);
}

async function copy(file: AsyncIterable<Uint8Array>, table: GroupTable): Promise<About> {
  let about = aboutWire.empty();
  let batch: TableWrite[] = [];
  let bytes = 0;
  for await (const { keys, values } of recordsOf(file)) {
    for (const [index, key] of keys.entries()) {
      const value = values[index] ?? emptyBytes;
      if (key.length > tableKeyBytesMax) throw unknown();
      if (equalBytes(key, aboutKey)) about = decoded(aboutWire, value);
      else batch.push({ key, value });
      bytes += value.length;
    }
    if (bytes < batchBytes) continue;
    await table.write(batch);
    [batch, bytes] = [[], 0];
  }
  await table.write(batch);
  if (about.index < firstPlace.index) throw unknown();
  return about;
}

function replacedFrom(about: About): Omit<Replaced, "revision"> {
  const members = about.members.flatMap(({ peerUrls }) => peerUrls);
  return {
    lineage: lineageOf(about),
    peerUrls: [...members, ...(about.restore?.formerPeerUrls ?? [])],
  };
}

function restoreOf(
  { member, replaced = [], fence, clock }: RestoreParts,
  {
    about,
    revision,
    clusterId,
  }: { readonly about: About; readonly revision: number; readonly clusterId: bigint },
): Restore & Pick<Restored, "unfenced"> {
  const saved = replacedFrom(about);
  // A backup restored on a non-member is usually a copy of a cluster that is still running.
  const wasMember = about.members.some(({ id }) => id === member.id);
  const isOwn = (url: string): boolean =>
    BigInt(memberIdOf(peerFromUrl(url)?.node ?? "")) === member.id;
  // A removed member may not have heard of it. Then a newer backup of its cluster lacks it.
  const wasRemoved = (home: Replaced): boolean =>
    !home.peerUrls.some(isOwn) ||
    (!wasMember && revision > home.revision && isRelated(home.lineage, saved.lineage));
  const isRemoved = replaced.some((one) => one.peerUrls.length > 0) && replaced.every(wasRemoved);
  const fenced = [
    ...((fence ?? wasMember) ? [saved] : []),
    ...((fence ?? !isRemoved) ? replaced : []),
  ];
  const othersOf = (clusters: readonly Pick<Replaced, "peerUrls">[]): readonly string[] =>
    [...new Set(clusters.flatMap(({ peerUrls }) => peerUrls))].filter((url) => !isOwn(url));
  const nowMs = Number(clock.now() / 1_000_000n);
  const lineage = restoredLineage({ clusterId, nowMs, replaced: fenced.map((one) => one.lineage) });
  const formerPeerUrls = othersOf(fenced).slice(0, formerMembersMax);
  const isFenced = supersedes(lineage, saved.lineage);
  return {
    lineage,
    index: about.index,
    formerPeerUrls,
    unfenced: isFenced ? [] : othersOf([saved]),
  };
}

function stateIn(table: GroupTable): TableState {
  const saved = table.reader().getSync(stateKey);
  const empty = { appliedIndex: 0, revision: 1, compactRevision: -1, cleanedRevision: -1 };
  return saved === undefined ? empty : decodeState(saved);
}

type BumpParts = RestoreParts & { readonly isSharded: boolean };

function bumped(state: TableState, parts: BumpParts): TableState {
  const revision = revisionAfter(state.revision, parts);
  if (parts.markCompacted === true)
    return { ...state, revision, compactRevision: revision, gaps: [] };
  const gaps = (state.gaps ?? []).filter(({ before }) => before > state.compactRevision);
  return { ...state, revision, gaps: [...gaps, { after: state.revision, before: revision }] };
}

/**
 * Nothing records the revisions that were issued after the backup, or by an earlier restore of it.
 * The time in microseconds is above them all, since no cluster writes that fast. A moved
 * prefix, or shards with their gaps, can take revisions ahead of the clock; then as many are
 * skipped as 2^32 writes use.
 */
function revisionAfter(
  saved: number,
  { replaced = [], bumpRevision, revisionReached = 0, clock, isSharded }: BumpParts,
): number {
  if (bumpRevision === 0) return saved;
  const known = Math.max(saved, revisionReached, ...replaced.map(({ revision }) => revision));
  const microseconds = Number(clock.now() / 1_000n);
  const unsharded = known < microseconds ? microseconds : known + unseenWritesMax;
  const sharded = Math.max(microseconds, known + unseenWritesMax * replicaLimits.shardsMax);
  return (isSharded ? sharded : unsharded) + (bumpRevision ?? 0);
}

async function* recordsOf(
  file: AsyncIterable<Uint8Array>,
): AsyncGenerator<ReturnType<typeof recordWire.decode>> {
  const bytes = new Taken(file);
  if (!equalBytes(await bytes.take(backupMagic.length), backupMagic)) throw unknown();
  for (;;) {
    const prefix = await bytes.take(lengthBytes);
    const length = new DataView(prefix.buffer, prefix.byteOffset).getUint32(0);
    if (length === 0) return;
    if (length > recordBytesMax) throw unknown();
    yield decoded(recordWire, await bytes.take(length));
  }
}

function decoded<Value>(wire: Message<Value>, bytes: Uint8Array): Value {
  try {
    return wire.decode(bytes);
  } catch (error) {
    throw error instanceof CodecError ? unknown() : error;
  }
}

/** Reads exact byte counts from a stream of chunks. */
class Taken {
  readonly #chunks: AsyncIterator<Uint8Array>;
  #rest = emptyBytes;

  constructor(file: AsyncIterable<Uint8Array>) {
    this.#chunks = file[Symbol.asyncIterator]();
  }

  async take(length: number): Promise<Uint8Array> {
    const pieces = [this.#rest];
    let size = this.#rest.length;
    while (size < length) {
      const next = await this.#chunks.next();
      if (next.done === true) throw unknown();
      pieces.push(next.value);
      size += next.value.length;
    }
    const whole = concatBytes(pieces);
    this.#rest = whole.subarray(length);
    return whole.subarray(0, length);
  }
}

function unknown(): BackupError {
  return new BackupError({ code: "BACKUP_UNKNOWN", message: "this is no backup of a cluster" });
}

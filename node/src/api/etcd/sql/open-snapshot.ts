/**
 * The records of a query's prefixes, as the caller may read them. A prefix is cut where the home of
 * its keys changes, and each home, this shard included, is read at one revision.
 */
import { setImmediate } from "node:timers/promises";
import { bytesFromLatin1, defined, latin1FromBytes } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import type { Caller } from "#api/grpc";
import { ClusterError, endless, type KeyRange } from "#cluster/mvcc";
import { rangeOfPrefix } from "#cluster/replicas";
import type { Bound } from "#cluster/tables";
import { clipped, hullOf, SqlError, sqlLimits, type Selection, type Snapshot } from "#sql";
import { valueOf, type ClusterHandler } from "../cluster-handler.ts";
import { withCommonRevision } from "./common-revision.ts";
import { openIndex } from "../tables/open-index.ts";

interface Asked {
  readonly prefixes: readonly Uint8Array[];
  readonly revisions: readonly etcd.ShardRevision[];
  readonly caller: Caller;
}

interface Home {
  /** Empty for this shard. */
  readonly id: string;
  readonly name: string;
}

interface Piece {
  readonly range: KeyRange;
  readonly home: Home;
}

const remotePageKeysMax = 2000n;

/** @throws ClusterError, SqlError */
export async function openSnapshot(handler: ClusterHandler, asked: Asked): Promise<Snapshot> {
  const { caller } = asked;
  const ranges = asked.prefixes.map(rangeOf);
  for (const range of ranges) await handler.readBarrier({ range: requestOf(range) });
  for (const range of ranges) handler.assertPermitted({ range: requestOf(range) }, caller);
  const pieces = ranges.map((range) => piecesOf(handler, range));
  const samples = [...new Map(pieces.flat().map((piece) => [piece.home.id, piece])).values()];
  const given = { pieces: pieces.flat(), revisions: withRootRenamed(handler, asked.revisions) };
  const chosen = chosenRevisions(await withCommonRevision(handler, given), samples);
  const local = samples.find(({ home }) => home.id === "");
  const localRevision = chosen.get(local?.home.name ?? "") ?? 0n;
  // This refuses a revision from before the keys moved here.
  for (const { range } of pieces.flat().filter(({ home }) => home.id === "")) {
    handler.assertAllowed({ range: { ...requestOf(range), revision: localRevision } }, caller);
  }
  const scan = handler.backend.machine.reads.scan(localRevision);
  const revisions = new Map([["", BigInt(scan.revision)]]);
  try {
    for (const piece of samples.filter((one) => one !== local)) {
      const revision = chosen.get(piece.home.name) ?? 0n;
      const { page } = await readRemote(handler, { piece, caller, revision, limit: 1n });
      const present = defined(page.header, "a response has a header").revision;
      revisions.set(piece.home.id, revision === 0n ? present : revision);
    }
  } catch (error) {
    scan.close();
    throw error;
  }
  const revisionAt = ({ id }: Home): bigint => defined(revisions.get(id), "each home was asked");
  return {
    revisions: samples.map(({ home }) => ({ shard: home.name, revision: revisionAt(home) })),
    ...recordsOf(handler, { pieces, revisionAt, scan, caller }),
    ...changesOf(handler, { pieces, revisionAt, scan }),
    allowCompaction: () => scan.allowCompaction(),
    close: scan.close,
  };
}

interface Opened {
  /** By prefix. */
  readonly pieces: readonly (readonly Piece[])[];
  readonly revisionAt: (home: Home) => bigint;
  readonly scan: ReturnType<ClusterHandler["backend"]["machine"]["reads"]["scan"]>;
  readonly caller: Caller;
}

function recordsOf(
  handler: ClusterHandler,
  { pieces, revisionAt, scan, caller }: Opened,
): Pick<Snapshot, "pages" | "lookup"> {
  return {
    async *pages(prefix, selection) {
      const recordsMax = selection?.recordsMax;
      for (const { home, range } of (pieces[prefix] ?? []).flatMap((one) => cut(one, selection))) {
        const read = { piece: { home, range }, caller, revision: revisionAt(home), recordsMax };
        if (home.id !== "") yield* remotePages(handler, read);
        else yield* scan.pages(range, recordsMax);
      }
    },
    async *lookup(prefix, { table, column, bounds, range: wanted }) {
      const selection = { ranges: [wanted] };
      for (const { home, range } of (pieces[prefix] ?? []).flatMap((one) => cut(one, selection))) {
        const revision = Number(revisionAt(home));
        // A home's revision means nothing in another, to which the keys may have moved.
        if (homeOf(handler, range).id !== home.id) throw new ClusterError("REPLICA_MOVING");
        const pages = await openIndex(handler, {
          table,
          column,
          ...endsOf(bounds),
          range,
          revision,
        });
        for await (const page of pages ?? [undefined]) {
          if (home.id === "") scan.assertRetained();
          yield page;
        }
      }
    },
  };
}

/** Each range of another home costs a round trip, so many are read as one. */
function cut({ range, home }: Piece, selection: Selection | undefined): readonly Piece[] {
  const ranges = clipped(selection?.ranges ?? [range], range);
  const areMany = home.id !== "" && ranges.length > sqlLimits.remoteRangesMax;
  return (areMany ? [hullOf(ranges)] : ranges).map((one) => ({ range: one, home }));
}

/** No sort key has a NUL, so one at the end of a bound marks the key after it. */
function endsOf({ from, to }: KeyRange): { lower: Bound; upper: Bound | undefined } {
  return {
    lower: { sortKey: sortKeyOf(from), isInclusive: !from.endsWith("\0") },
    upper: to === endless ? undefined : { sortKey: sortKeyOf(to), isInclusive: to.endsWith("\0") },
  };
}

function sortKeyOf(bound: string): string {
  return bound.endsWith("\0") ? bound.slice(0, -1) : bound;
}

/** A move brings keys with their old revisions, so marks from before one do not compare. */
function changesOf(
  { backend: { machine } }: ClusterHandler,
  { pieces, revisionAt, scan }: Omit<Opened, "caller">,
): Pick<Snapshot, "markOf" | "changedSince"> {
  const { version } = machine.replicas.routes.shards.state.map;
  const markOf: Snapshot["markOf"] = (prefix) => ({
    layout: JSON.stringify([version, pieces[prefix]]),
    revisions: (pieces[prefix] ?? []).map(({ home }) => revisionAt(home)),
  });
  return {
    markOf,
    async *changedSince(prefix, mark) {
      const isComparable = mark.layout === markOf(prefix).layout;
      for (const [at, { range, home }] of (pieces[prefix] ?? []).entries()) {
        const marked = mark.revisions[at] ?? 0n;
        if (isComparable && marked === revisionAt(home)) continue;
        for (const step of isComparable && home.id === ""
          ? scan.changes(range, marked)
          : [[range]]) {
          yield* step;
          await setImmediate();
        }
      }
    },
  };
}

function rangeOf(prefix: Uint8Array): KeyRange {
  return prefix.length === 0 ? { from: "\0", to: endless } : rangeOfPrefix(latin1FromBytes(prefix));
}

export function requestOf({ from, to }: KeyRange): etcd.RangeRequest {
  const rangeEnd = bytesFromLatin1(to === endless ? "\0" : to);
  return { ...etcd.rangeRequestWire.empty(), key: bytesFromLatin1(from), rangeEnd };
}

function piecesOf(handler: ClusterHandler, range: KeyRange): readonly Piece[] {
  const { routes } = handler.backend.machine.replicas;
  const inner = [...routes.overlapping(range), ...routes.shards.piecesOf(range)]
    .flatMap(({ range: { from, to } }) => [from, to])
    .filter((border) => border > range.from && border < range.to);
  const borders = [...new Set([range.from, ...inner.toSorted()])];
  return borders.map((from, index) => {
    const piece = { from, to: borders[index + 1] ?? range.to };
    return { range: piece, home: homeOf(handler, piece) };
  });
}

function homeOf({ backend }: ClusterHandler, range: KeyRange): Home {
  const { routes } = backend.machine.replicas;
  const route = valueOf(routes.routeOf({ range: requestOf(range) }, "read"));
  const { shards } = routes;
  const home = route.kind === "forward" ? route.home : shards.get(shards.state.self);
  const name =
    home === undefined || home.id === shards.state.map.shards[0]?.id ? "root" : home.name;
  return { id: route.kind === "forward" ? route.home.id : "", name };
}

/** Results say `root` for the shard that `shard list` shows under its cluster's name. */
function withRootRenamed(
  { backend }: ClusterHandler,
  revisions: readonly etcd.ShardRevision[],
): readonly etcd.ShardRevision[] {
  const [root] = backend.machine.replicas.routes.shards.state.map.shards;
  return revisions.map((one) => (one.shard === root?.name ? { ...one, shard: "root" } : one));
}

/** The requested revisions, by shard name. */
function chosenRevisions(
  asked: readonly etcd.ShardRevision[],
  samples: readonly Piece[],
): ReadonlyMap<string, bigint> {
  const names = samples.map(({ home }) => home.name);
  const chosen = new Map<string, bigint>();
  for (const { shard, revision } of asked) {
    const name = shard === "" && names.length === 1 ? (names[0] ?? "") : shard;
    if (revision <= 0n) throw new SqlError("SQL_INVALID", "a revision is a positive number");
    if (names.length === 0) throw new SqlError("SQL_INVALID", "it reads no records at a revision");
    if (!names.includes(name) || chosen.has(name)) {
      const remedy = `give each at most one revision, as ${names[0]}=${revision}`;
      throw new SqlError("SQL_INVALID", `it reads the shards ${names.join(", ")}; ${remedy}`);
    }
    chosen.set(name, revision);
  }
  return chosen;
}

interface RemoteRead {
  readonly piece: Piece;
  readonly caller: Caller;
  readonly revision: bigint;
  readonly recordsMax?: number | undefined;
}

async function* remotePages(handler: ClusterHandler, read: RemoteRead): AsyncGenerator<Uint8Array> {
  const { home, range } = read.piece;
  const limitMax = BigInt(read.recordsMax ?? remotePageKeysMax);
  for (let { from } = range, limit = limitMax; ;) {
    const piece = { home, range: { from, to: range.to } };
    const answer = await readRemote(handler, { ...read, piece, limit }).catch((error: unknown) => {
      const isLarge = error instanceof ClusterError && error.code === "REPLICA_RESPONSE_LOST";
      if (!isLarge || limit === 1n) throw error;
    });
    if (answer === undefined) {
      limit = (limit + 7n) / 8n;
      continue;
    }
    const last = answer.page.kvs.at(-1);
    if (last !== undefined) yield answer.bytes;
    if (!answer.page.more || last === undefined) return;
    from = `${latin1FromBytes(last.key)}\0`;
    if (answer.bytes.length < 2 ** 18 && limit < limitMax) limit *= 2n;
  }
}

async function readRemote(
  handler: ClusterHandler,
  { piece, caller, revision, limit }: RemoteRead & { readonly limit: bigint },
): Promise<{ readonly bytes: Uint8Array; readonly page: etcd.RangeResponse }> {
  const range = { ...requestOf(piece.range), revision, limit };
  const bytes = await handler.readRemote({ range }, caller);
  // The keys moved during the read, and another home's revisions are not comparable.
  const isComparable =
    handler.replicator?.isUnified({ range }) === true ||
    homeOf(handler, piece.range).id === piece.home.id;
  if (bytes === undefined || !isComparable) {
    throw new ClusterError("REPLICA_MOVING");
  }
  return { bytes, page: etcd.rangeResponseWire.decode(bytes) };
}

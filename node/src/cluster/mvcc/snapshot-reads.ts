/**
 * Long reads. Each sees one revision while writes and compactions continue, and returns an encoded
 * response. The caller must run a read to its end, or throw into it. A step may yield the promise
 * of a prefetch, except in a write's response.
 */
import { finish, latin1FromBytes, type Work } from "@pyralog/chain/base";
import { Writer, type etcd, type Message } from "@pyralog/chain/codec";
import { requestLimits } from "./check-request.ts";
import { holdsBefore } from "./compare.ts";
import { ClusterError } from "./errors.ts";
import { KeyHistory } from "./key-history.ts";
import { isInside, isSingle, keyRange, type KeyRange } from "./key-range.ts";
import type { Keyspace } from "./key-values.ts";
import {
  checkRevision,
  createRead,
  isFiltered,
  withCount,
  type CountedRead,
} from "./read-range.ts";
import { encodeOne, ReplyEncoder, type Reply } from "./replies.ts";
import { firstTouched, touchedKeys } from "./touched-keys.ts";
import { transact } from "./transaction.ts";
import { readPage, recordTag, type PageBounds, type RangePage } from "./store/read-page.ts";
import type { Pin } from "./store/version-cleaner.ts";
import type { Versions } from "./versions.ts";

/** @throws ClusterError from any of its steps */
type Encoding = Work<Uint8Array>;
type Header = etcd.ResponseHeader | undefined;

const prefetchedValuesMax = 16;

/**
 * The lazily built response to an applied write. Start reading it in the same turn of the event
 * loop: later, a compaction may have removed the versions that it needs.
 */
export class DeferredAnswer<Kind extends string, Response> {
  readonly kind: Kind;
  readonly encode: (header: Header, bytesMax?: number) => Encoding;
  readonly #wire: Message<Response>;

  constructor(parts: {
    readonly kind: Kind;
    readonly wire: Message<Response>;
    readonly encode: (header: Header) => Encoding;
  }) {
    this.kind = parts.kind;
    this.#wire = parts.wire;
    this.encode = parts.encode;
  }

  /** Synchronous, for responses that are known to be small. */
  get response(): Response {
    return this.#wire.decode(finish(this.encode(undefined)));
  }
}

export class SnapshotReads {
  readonly #keyspace: Keyspace;
  #isClosed = false;

  constructor(keyspace: Keyspace) {
    this.#keyspace = keyspace;
  }

  /** Encodes a RangeResponse. */
  range(request: etcd.RangeRequest, header: Header): Encoding {
    return this.#deferred({ kind: "range", read: this.#readOf(request) }, true)(header);
  }

  get isPrefetchDue(): boolean {
    return this.#keyspace.versions.storage.prefetch.isDue;
  }

  /** @yields for the index pages that the requests begin with, and the values of single keys */
  *prefetch(requests: readonly Partial<etcd.InternalRaftRequest>[]): Work<void> {
    const { versions } = this.#keyspace;
    const { prefetch } = versions.storage;
    const ranges = firstTouched(requests, requestLimits.operationsMax);
    yield* prefetch.pages(ranges);
    if (this.#isClosed) return;
    // Further values are fetched while the response is encoded.
    const rows = ranges
      .slice(0, prefetchedValuesMax)
      .filter((range) => isSingle(range))
      .flatMap(({ from }) => versions.history(from)?.rowBefore(versions.committed) ?? []);
    const fetched = prefetch.values(rows);
    if (fetched !== undefined) yield fetched;
  }

  /** Fast path for a plain read of one key at the current revision; undefined for other reads. */
  single(request: etcd.RangeRequest, header: Header): Uint8Array | undefined {
    const { key, rangeEnd, revision, keysOnly, countOnly } = request;
    const isUsual = rangeEnd.length === 0 && revision === 0n && !keysOnly && !countOnly;
    if (!isUsual || isFiltered(request) || this.#isClosed) return undefined;
    const { versions } = this.#keyspace;
    const [{ keys }, name] = [versions.storage.index, latin1FromBytes(key)];
    const entry = keys.lookUp(name);
    const row = entry && new KeyHistory(keys, { key: name, entry }).rowBefore(versions.committed);
    return encodeOne(row && versions.encoded(row), header);
  }

  /** Encodes a BulkReadReplies message. */
  ranges(requests: readonly etcd.RangeRequest[], header: Header): Encoding {
    const reads = requests.map((request) => this.#readOf(request));
    return this.#deferred({ kind: "reads", reads }, true)(header);
  }

  /** A TxnResponse, for a transaction that writes nothing in either branch. */
  txn(request: etcd.TxnRequest, header: Header): Encoding {
    const { compactRevision } = this.#keyspace.versions;
    const ranges = (): Iterable<KeyRange> => touchedKeys({ txn: request });
    return this.#pinned(this.#txn(request, header), { compactRevision, ranges });
  }

  /** @throws ClusterError, also from any of its steps */
  page(request: etcd.RangeRequest, bounds: PageBounds): Work<RangePage> {
    const { versions } = this.#keyspace;
    const read = this.#readOf(request);
    const pinned = { compactRevision: versions.compactRevision, ranges: () => [read.range] };
    return this.#pinned(readPage(versions, { read, ...bounds }), pinned);
  }

  /** Evaluates a compare at a past revision. @throws as `page` */
  holdsAt(compare: etcd.Compare, revision: number): Work<boolean> {
    const { versions } = this.#keyspace;
    const error = checkRevision(versions, BigInt(revision));
    if (error !== undefined) throw error;
    const work = holdsBefore(this.#keyspace, { compare, before: { main: revision + 1, sub: 0 } });
    const ranges = (): readonly KeyRange[] => [keyRange(compare.key, compare.rangeEnd)];
    return this.#pinned(work, { compactRevision: versions.compactRevision, ranges });
  }

  /** Revision zero means the current one. The caller must close the scan. @throws ClusterError */
  scan(revision: bigint): Scan {
    return new Scan(this.#keyspace.versions, { revision, isReplaced: () => this.#isClosed });
  }

  deferred(reply: Reply): (header: Header, bytesMax?: number) => Encoding {
    return this.#deferred(reply, false);
  }

  #deferred(reply: Reply, prefetches: boolean): (header: Header, bytesMax?: number) => Encoding {
    const { versions } = this.#keyspace;
    const { compactRevision } = versions;
    const read = { compactRevision, ranges: () => rangesOf(reply) };
    return (header, bytesMax) =>
      this.#pinned(
        new ReplyEncoder(versions, { bytesMax, prefetches }).encode(reply, header),
        read,
      );
  }

  /** Called when this machine is replaced and its table entries are dropped. */
  close(): void {
    this.#isClosed = true;
  }

  #readOf(request: etcd.RangeRequest): CountedRead {
    const { versions } = this.#keyspace;
    const error = checkRevision(versions, request.revision);
    if (error !== undefined) throw error;
    return withCount(versions, createRead(request, versions.committed));
  }

  *#txn(request: etcd.TxnRequest, header: Header): Encoding {
    const reply = yield* transact(this.#keyspace, request);
    if (reply.kind === "refused") throw reply.error;
    const encoder = new ReplyEncoder(this.#keyspace.versions, { prefetches: true });
    return yield* encoder.encode(reply.value, header);
  }

  *#pinned<Value>(
    work: Work<Value>,
    read: { compactRevision: number; ranges: () => Iterable<KeyRange> },
  ): Work<Value> {
    const pin = this.#keyspace.versions.pin(read.compactRevision);
    if (pin === undefined) throw new ClusterError("REVISION_COMPACTED");
    try {
      while (!this.#isClosed) {
        if (pin.purged.length > 0) assertKept(pin, read.ranges());
        const step = work.next();
        if (step.done === true) return step.value;
        yield step.value;
      }
      throw new ClusterError("STATE_REPLACED");
    } finally {
      pin.release();
    }
  }
}

/** @throws ClusterError if keys of the ranges have moved to another shard during the read */
function assertKept({ purged }: Pin, ranges: Iterable<KeyRange>): void {
  for (const { from, to } of ranges) {
    const isGone = purged.some((one) => one.from < to && from < one.to);
    if (isGone) throw new ClusterError("REPLICA_MOVING");
  }
}

function rangesOf(reply: Reply): readonly KeyRange[] {
  if (reply.kind === "range") return [reply.read.range];
  if (reply.kind === "reads") return reply.reads.map(({ range }) => range);
  if (reply.kind === "txn") return reply.replies.flatMap((one) => rangesOf(one.reply));
  return reply.kind === "deleteRange" && reply.previous ? [reply.previous.range] : [];
}

/** A page ends at any bound, so that making one takes a millisecond or two. */
const pageBytes = 192 * 1024;
const pageKeys = 2000;
const pageMisses = 64;
const changesPerStep = 256;

/**
 * Reads whole ranges at one revision, in pages, without the count that each Range would make.
 * Compactions remove nothing that it sees until it is closed, or calls `allowCompaction`.
 */
class Scan {
  readonly revision: number;
  readonly close: () => void;
  readonly #pin: Pin;
  readonly #versions: Versions;
  readonly #isReplaced: () => boolean;

  /** Revision zero means the current one. @throws ClusterError */
  constructor(versions: Versions, options: { revision: bigint; isReplaced: () => boolean }) {
    const error = checkRevision(versions, options.revision);
    if (error !== undefined) throw error;
    const pin = versions.pin(versions.compactRevision);
    if (pin === undefined) throw new ClusterError("REVISION_COMPACTED");
    this.revision = options.revision > 0n ? Number(options.revision) : versions.revision;
    this.close = pin.release;
    this.#pin = pin;
    this.#versions = versions;
    this.#isReplaced = options.isReplaced;
  }

  /** From now on, a compaction past its revision ends the scan instead of waiting for it. */
  allowCompaction(): void {
    this.#pin.compactRevision = Infinity;
  }

  /** @throws ClusterError if versions that it sees may have been removed */
  assertRetained(): void {
    const isPast = this.revision < this.#versions.compactRevision;
    if (isPast && this.#pin.compactRevision === Infinity) {
      throw new ClusterError("REVISION_COMPACTED");
    }
  }

  /** @yields encoded RangeResponses with records only; some may be empty @throws ClusterError */
  *pages(range: KeyRange, recordsMax: number = pageKeys): Generator<Uint8Array, void> {
    const before = { main: this.revision + 1, sub: 0 };
    const writer = new Writer();
    for (let { from } = range, isDone = false; !isDone;) {
      if (this.#isReplaced()) throw new ClusterError("STATE_REPLACED");
      assertKept(this.#pin, [{ from, to: range.to }]);
      this.assertRetained();
      writer.clear();
      const last = this.#fill(writer, { range: { from, to: range.to }, before, recordsMax });
      isDone = last === undefined;
      from = `${last}\0`;
      yield writer.finish();
    }
  }

  /** @yields in steps, ranges with at least the keys that differ from those at another revision */
  *changes(range: KeyRange, other: bigint): Generator<readonly KeyRange[], void> {
    const versions = this.#versions;
    const last = Math.max(this.revision, Number(other));
    const first = Math.min(this.revision, Number(other));
    if (checkRevision(versions, BigInt(first)) !== undefined || last > versions.revision) {
      return yield [range];
    }
    // Following a write costs about as much as reading a record.
    let left = versions.count(range) + pageKeys;
    const found: KeyRange[] = [];
    for (const { main, history } of versions.since(first + 1)) {
      if (main > last) break;
      if (--left < 0) return yield [range];
      if (isInside(range, history.key)) found.push({ from: history.key, to: `${history.key}\0` });
      if (left % changesPerStep === 0) yield found.splice(0);
      if (this.#isReplaced()) throw new ClusterError("STATE_REPLACED");
    }
    yield found;
  }

  /** Returns the last key of a full page; undefined at the end of the range. */
  #fill(
    writer: Writer,
    page: { range: KeyRange; before: { main: number; sub: number }; recordsMax: number },
  ): string | undefined {
    const { range, before, recordsMax } = page;
    const { cache } = this.#versions;
    const missesMax = cache.misses + pageMisses;
    let [keys, records] = [0, 0];
    for (const batch of this.#versions.batches(range)) {
      for (const history of batch) {
        const row = history.rowBefore(before);
        if (row !== undefined) {
          writer.uint32(recordTag);
          writer.bytes(this.#versions.encoded(row));
          records++;
        }
        const isFull = ++keys === pageKeys || writer.position >= pageBytes;
        if (isFull || records === recordsMax || cache.misses >= missesMax) return history.key;
      }
    }
    return undefined;
  }
}

/** Reads any keys of a unified cluster at one revision, wherever they are or move meanwhile. */
import { concatBytes, defined, latin1FromBytes } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { ClusterError, keysOfRange, requestLimits, type KeyRange } from "#cluster/mvcc";
import { joinRanges, pieceRequest } from "#cluster/shards";
import type { ShardLinks } from "../shard-links.ts";
import { ask } from "./ask.ts";
import type { ReadReply } from "./messages.ts";
import { rangeOf } from "./own-ranges.ts";

interface Found {
  /** Encoded RangeResponses with records only. */
  readonly pages: readonly Uint8Array[];
  readonly more: boolean;
}

export interface Opened {
  readonly revision: number;
  /** Lower revisions are not common to its shards. */
  readonly ownUntil: number;
}

export class ShardSnapshot {
  readonly revision: number;
  readonly #ownUntil: number;
  readonly #links: ShardLinks;
  #bytes = 0;

  constructor(links: ShardLinks, { revision, ownUntil }: Opened) {
    this.#links = links;
    this.revision = revision;
    this.#ownUntil = ownUntil;
  }

  /** An encoded RangeResponse without a header. @throws ClusterError */
  async range(asked: etcd.RangeRequest): Promise<Uint8Array> {
    const request = this.#fixed(asked);
    const isByKey = request.sortTarget === etcd.sortTarget.key || request.countOnly;
    const [{ pages, more }, count] = await Promise.all([
      isByKey ? this.#inKeyOrder(request) : this.#sorted(request),
      this.#count(request),
    ]);
    return responseOf({ pages, more, count });
  }

  /** @throws ClusterError */
  holds(compare: etcd.Compare): Promise<boolean> {
    const { revision } = this;
    return this.#links.routed(async (endMs) => {
      const replies = await Promise.all(
        this.#links.shards.piecesOf(rangeOf(compare)).map(({ shard, range }) => {
          const piece = { ...compare, ...keysOfRange(range) };
          return ask(this.#links, { shard, endMs, revision, compare: piece });
        }),
      );
      // Only a range without any key counts as a missing key.
      const filled = replies.filter(({ length }) => length > 0);
      return (filled.length > 0 ? filled : replies).every(({ holds }) => holds);
    });
  }

  #fixed(request: etcd.RangeRequest): etcd.RangeRequest {
    const { revision } = request;
    if (revision <= 0n) return { ...request, revision: BigInt(this.revision) };
    if (revision > this.revision) throw new ClusterError("REVISION_FUTURE");
    const isSpanning = this.#links.shards.piecesOf(rangeOf(request)).length > 1;
    if (isSpanning && revision < this.#ownUntil) throw new ClusterError("REVISION_COMPACTED");
    return request;
  }

  #count(request: etcd.RangeRequest): Promise<number> {
    return this.#links.routed(async (endMs) => {
      const replies = await Promise.all(
        this.#links.shards.piecesOf(rangeOf(request)).map(({ shard, range: keys }) => {
          const range = { ...request, ...keysOfRange(keys), countOnly: true };
          return ask(this.#links, { shard, endMs, page: { range, skip: 0, isCounted: true } });
        }),
      );
      return replies.reduce((sum, { count }) => sum + count, 0);
    });
  }

  async #inKeyOrder(request: etcd.RangeRequest): Promise<Found> {
    const isReversed = request.sortOrder === etcd.sortOrder.descend;
    const pages: Uint8Array[] = [];
    let keys = rangeOf(request);
    let left = request.limit > 0n ? request.limit : 2n ** 62n;
    while (keys.from < keys.to && !request.countOnly) {
      // Past the limit, one more key tells that there are more.
      const limited = left > 0n ? { limit: left } : { limit: 1n, keysOnly: true };
      const { page, range } = await this.#firstPage({ ...request, ...limited }, keys);
      if (left === 0n && page.length > 0) return { pages, more: true };
      pages.push(this.#counted(page));
      if (page.more) return { pages, more: true };
      left -= BigInt(page.length);
      const last = latin1FromBytes(page.lastKey);
      if (isReversed) keys = { from: keys.from, to: page.isCut ? last : range.from };
      else keys = { from: page.isCut ? `${last}\0` : range.to, to: keys.to };
    }
    return { pages, more: false };
  }

  /** Reads from the piece of the keys that comes first in the request's order. */
  #firstPage(
    request: etcd.RangeRequest,
    keys: KeyRange,
  ): Promise<{ readonly page: ReadReply; readonly range: KeyRange }> {
    const at = request.sortOrder === etcd.sortOrder.descend ? -1 : 0;
    return this.#links.routed(async (endMs) => {
      const piece = this.#links.shards.piecesOf(keys).at(at);
      const { shard, range } = defined(piece, "every key has a shard");
      const page = { range: { ...request, ...keysOfRange(range) }, skip: 0, isCounted: false };
      return { page: await ask(this.#links, { shard, endMs, page }), range };
    });
  }

  async #sorted(request: etcd.RangeRequest): Promise<Found> {
    const asked = pieceRequest(request);
    const byKey = { ...asked, sortTarget: etcd.sortTarget.key, sortOrder: etcd.sortOrder.none };
    const isWhole = asked.limit <= 0n || asked.sortTarget === etcd.sortTarget.key;
    const { sortedKeysMax, sortedValueBytesMax } = requestLimits;
    const limit =
      asked.limit > 0n && asked.limit <= sortedKeysMax ? asked.limit : BigInt(sortedKeysMax + 1);
    const found = isWhole
      ? [await this.#inKeyOrder({ ...byKey, limit })]
      : await this.#bestOfEach(asked);
    const { parts } = this.#links;
    const pieces: etcd.RangeResponse[] = [];
    for (const { pages, more } of found) {
      for (const page of pages) {
        pieces.push({ ...etcd.rangeResponseWire.decode(page), more });
        if (pages.length > 1) await parts.given.timers.pause();
      }
    }
    const all = pieces.flatMap(({ kvs }) => kvs);
    const isByValue = request.sortTarget === etcd.sortTarget.value;
    const valueBytes = isByValue ? all.reduce((sum, { value }) => sum + value.length, 0) : 0;
    if (all.length > sortedKeysMax || valueBytes > sortedValueBytesMax)
      throw new ClusterError("SORT_TOO_LARGE");
    const { kvs, more } = await parts.inSlices(joinRanges(request, pieces));
    return { pages: [etcd.rangeResponseWire.encode({ ...noRecords, kvs })], more };
  }

  /** Each piece's first records in the request's order. */
  #bestOfEach(request: etcd.RangeRequest): Promise<readonly Found[]> {
    const links = this.#links;
    return links.routed(() =>
      Promise.all(
        links.shards.piecesOf(rangeOf(request)).map(async ({ shard, range: keys }) => {
          const range = { ...request, ...keysOfRange(keys) };
          const pages: Uint8Array[] = [];
          for (let skip = 0; ;) {
            const page = await ask(links, { shard, page: { range, skip, isCounted: false } });
            pages.push(this.#counted(page));
            if (!page.isCut) return { pages, more: page.more };
            skip += page.length;
          }
        }),
      ),
    );
  }

  #counted({ records }: ReadReply): Uint8Array {
    this.#bytes += records.length;
    if (this.#bytes > requestLimits.responseBytesMax) throw new ClusterError("RESPONSE_TOO_LARGE");
    return records;
  }
}

const noRecords = etcd.rangeResponseWire.empty();

export function responseOf({ pages, more, count }: Found & { readonly count: number }): Uint8Array {
  const end = etcd.rangeResponseWire.encode({ ...noRecords, more, count: BigInt(count) });
  return concatBytes([...pages, end]);
}

/** Ranges, watches and compactions of a unified cluster, for this node's clients and for shards. */
import { defined, latin1FromBytes } from "@pyralog/chain/base";
import type { etcd } from "@pyralog/chain/codec";
import { ClusterError, storedRules, touchedKeys, type KeyRange } from "#cluster/mvcc";
import { rangeOfPrefix } from "#cluster/replicas";
import { hasCode } from "../../parts.ts";
import type { ShardLinks } from "../shard-links.ts";
import { ask, type Asked } from "./ask.ts";
import { shardReadLimits as limits } from "./limits.ts";
import { MergedWatcher } from "./merged-watcher.ts";
import { readCallWire, readReplyWire, type ReadCall, type ReadReply } from "./messages.ts";
import { OwnRanges, rangeOf, requestOf } from "./own-ranges.ts";
import { readTxn } from "./read-txn.ts";
import { ServedFeeds } from "./served-feeds.ts";
import { responseOf, ShardSnapshot, type Opened } from "./shard-snapshot.ts";

type Read = Pick<Partial<etcd.InternalRaftRequest>, "range" | "txn">;

interface Answer {
  /** Encoded, without a header. */
  readonly response: Uint8Array;
  readonly revision: number;
}

export class ShardReads {
  readonly #links: ShardLinks;
  readonly #own: OwnRanges;
  readonly #feeds: ServedFeeds;
  #isCompacting = false;

  constructor(links: ShardLinks) {
    this.#links = links;
    this.#own = new OwnRanges(links.parts);
    this.#feeds = new ServedFeeds(this.#own);
    links.handle("reads", async (body, from) => {
      const reply = await this.#serve(from, readCallWire.decode(body, storedRules));
      return readReplyWire.encode({ ...readReplyWire.empty(), ...reply });
    });
  }

  tick(): void {
    this.#feeds.tick();
  }

  /** Whether this member can answer at its present revision, without waiting or asking. */
  isAtHand(read: Read): boolean {
    const { shards, parts } = this.#links;
    const { revision } = parts.member.machine;
    const ranges = rangesBehind(read);
    return (
      parts.clock.floor === revision &&
      this.#own.settledIn(ranges) === revision &&
      ranges.every((range) => shards.owns(range)) &&
      highestRevisionOf(read) <= revision
    );
  }

  /** A Range, or a transaction without writes. @throws ClusterError */
  async read(read: Read): Promise<Answer> {
    try {
      return await this.#readAfresh(read);
    } catch (error) {
      if (!hasCode(error, ["REVISION_FUTURE"])) throw error;
    }
    // A revision is future only if it is above every shard's.
    await this.#learn(highestRevisionOf(read));
    return this.#readAfresh(read);
  }

  /** A compaction may overtake the revision that the read has chosen. */
  async #readAfresh(read: Read): Promise<Answer> {
    for (let restarts = 0; ; restarts++) {
      try {
        return await this.#readOnce(read);
      } catch (error) {
        const isPast = read.range !== undefined && read.range.revision > 0n;
        const isLast = isPast || restarts === limits.restartsMax;
        if (isLast || !hasCode(error, ["REVISION_COMPACTED"])) throw error;
      }
    }
  }

  /** Includes every write to the ranges that was acknowledged before. @throws ClusterError */
  async snapshot(ranges: readonly KeyRange[], isSerializable = false): Promise<ShardSnapshot> {
    return new ShardSnapshot(this.#links, await this.#open(ranges, isSerializable));
  }

  /** Resolves once the ranges are final up to the revision. @throws ClusterError */
  async settle(ranges: readonly KeyRange[], revision: number): Promise<void> {
    await this.#learn(revision);
    if (revision > this.#links.parts.clock.floor) throw new ClusterError("REVISION_FUTURE");
    await this.#open(ranges, false);
  }

  /** @throws ClusterError */
  async watch(request: etcd.WatchCreateRequest, wake: () => void): Promise<MergedWatcher> {
    const { shards, parts } = this.#links;
    const [keys, start] = [rangeOf(request), Number(request.startRevision)];
    // The client has its revision from another node, and its next write must get a higher one.
    if (start - 1 > parts.clock.floor) await this.latest();
    const { revision: createdAt, ownUntil } = this.isAtHand({ range: requestOf(keys) })
      ? { revision: parts.member.machine.revision, ownUntil: 0 }
      : await this.#open([keys], shards.owns(keys));
    const isSpanning = shards.piecesOf(keys).length > 1;
    // A shard that is behind could still write at or below the revision that the watch begins at.
    if (isSpanning) await this.settle([keys], createdAt);
    const position = start > 0 ? start : createdAt + 1;
    const isOld = isSpanning && position <= ownUntil;
    const watching = {
      request,
      wake,
      createdAt,
      position,
      compactRevision: isOld ? ownUntil + 1 : 0,
    };
    return new MergedWatcher({ links: this.#links, own: this.#own, ...watching });
  }

  /** Continues a watch from before unification, which has delivered up to `revision`. */
  resume(
    request: etcd.WatchCreateRequest,
    { revision, wake }: { readonly revision: number; readonly wake: () => void },
  ): MergedWatcher {
    const position = Math.max(revision + 1, Number(request.startRevision));
    const watching = { request, wake, createdAt: revision, position };
    return new MergedWatcher({ links: this.#links, own: this.#own, ...watching });
  }

  /** The highest revision of the shards that answer soon. */
  async latest(): Promise<number> {
    const { shards, parts } = this.#links;
    const asked = shards.state.map.shards.map((shard) =>
      this.#observe({ shard, isRepeatable: false }),
    );
    await parts.within(limits.latestMsMax, Promise.allSettled(asked));
    return parts.clock.floor;
  }

  /** Whether the revision means the same on all shards. */
  isCommon(revision: number | bigint): boolean {
    const { isUnified, unifiedAt } = this.#links.shards.state.map;
    return isUnified && revision > 0 && revision >= unifiedAt;
  }

  /** Compacts the root first, which brings along a shard that fails. @throws ClusterError */
  async compact(revision: number): Promise<void> {
    const { shards, parts } = this.#links;
    await this.#learn(revision);
    if (revision > parts.clock.floor) throw new ClusterError("REVISION_FUTURE");
    const [root, ...others] = shards.state.map.shards;
    const asked = { compact: true, revision };
    await ask(this.#links, { ...asked, shard: defined(root, "a map has a root") });
    const outcomes = await Promise.allSettled(
      others.map((shard) => ask(this.#links, { ...asked, shard })),
    );
    for (const outcome of outcomes) {
      const isDone =
        outcome.status === "fulfilled" || hasCode(outcome.reason, ["REVISION_COMPACTED"]);
      if (!isDone) throw outcome.reason;
    }
  }

  /** Resolves once a member of each shard has removed what is compacted. @throws ClusterError */
  async cleaned(): Promise<void> {
    const waits = this.#links.shards.state.map.shards.map(async (shard) => {
      for (let more = true; more;) ({ more } = await ask(this.#links, { shard, clean: true }));
    });
    await Promise.all(waits);
  }

  /** Catches up with the root's compaction, in the background. */
  followCompaction(revision: number): void {
    const { parts } = this.#links;
    const isDue = this.isCommon(revision) && revision > parts.member.machine.compactRevision;
    if (this.#isCompacting || !isDue) return;
    this.#isCompacting = true;
    parts.spawn(this.#own.compact(revision).finally(() => (this.#isCompacting = false)));
  }

  async #readOnce({ range, txn }: Read): Promise<Answer> {
    const ranges = rangesBehind({ range, txn });
    const isSpanning = ranges.some((one) => this.#links.shards.piecesOf(one).length > 1);
    const first = range && !isSpanning ? await this.#readOnePage(range) : undefined;
    if (first !== undefined) return first;
    const reads = range
      ? [range]
      : (txn?.success ?? []).concat(txn?.failure ?? []).map((one) => one.requestRange);
    const isSerializable = reads.every((one) => one?.serializable === true);
    const snapshot = await this.snapshot(ranges, isSerializable);
    const response = await (txn === undefined
      ? snapshot.range(defined(range, "a read is a range or a transaction"))
      : readTxn(snapshot, txn));
    return { response, revision: snapshot.revision };
  }

  /** One call answers most ranges of one shard. Resolves with undefined for the others. */
  #readOnePage(range: etcd.RangeRequest): Promise<Answer | undefined> {
    const links = this.#links;
    const { clock } = links.parts;
    return links.routed(async (endMs) => {
      const [piece, second] = links.shards.piecesOf(rangeOf(range));
      if (piece === undefined || second !== undefined) return undefined;
      const ranges = [requestOf(piece.range)];
      const open = { ranges, floor: clock.floor, isSerializable: range.serializable };
      const page = { range, skip: 0, isCounted: true };
      const reply = await ask(links, { shard: piece.shard, endMs, open, page });
      const { revision, records, more, count } = reply;
      clock.observe(revision);
      if (reply.isCut) return undefined;
      return { response: responseOf({ pages: [records], more, count }), revision };
    });
  }

  #open(ranges: readonly KeyRange[], isSerializable: boolean): Promise<Opened> {
    const links = this.#links;
    const { clock } = links.parts;
    return links.routed(async (endMs) => {
      const pieces = ranges.flatMap((range) => links.shards.piecesOf(range));
      const { floor } = clock;
      const replies = await Promise.all(
        [...Map.groupBy(pieces, ({ shard }) => shard)].map(([shard, own]) => {
          const open = { ranges: own.map(({ range }) => requestOf(range)), floor, isSerializable };
          return ask(links, { shard, endMs, open });
        }),
      );
      const revisions = replies.length > 0 ? replies.map((reply) => reply.revision) : [floor];
      const revision = Math.max(...revisions);
      clock.observe(revision);
      return { revision, ownUntil: Math.max(0, ...replies.map(({ ownUntil }) => ownUntil)) };
    });
  }

  /** Raises the floor to the revision if a shard has reached it. @throws if that stays unknown */
  async #learn(revision: number): Promise<void> {
    const links = this.#links;
    if (revision <= links.parts.clock.floor) return;
    const outcomes = await Promise.allSettled(
      links.shards.state.map.shards.map((shard) =>
        links.routed((endMs) => this.#observe({ shard, endMs })),
      ),
    );
    const failed = outcomes.find((outcome) => outcome.status === "rejected");
    if (failed !== undefined && revision > links.parts.clock.floor) throw failed.reason;
  }

  async #observe(asked: Asked): Promise<void> {
    const open = { ranges: [], floor: 0, isSerializable: false };
    this.#links.parts.clock.observe((await ask(this.#links, { ...asked, open })).revision);
  }

  async #serve(from: string, call: ReadCall): Promise<Partial<ReadReply>> {
    const { open, page, compare, revision, poll, hurry } = call;
    if (poll !== undefined) return this.#feeds.poll(from, poll);
    if (call.clean) return this.#own.clean();
    if (compare !== undefined) return this.#own.compare(compare, revision);
    if (hurry !== undefined) this.#feeds.hurry(from, hurry);
    if (call.compact) await this.#own.compact(revision);
    if (open === undefined) return page === undefined ? {} : this.#own.page(page);
    const opened = await this.#own.open(open);
    if (page === undefined) return opened;
    const chosen = BigInt(opened.revision ?? 0);
    if (page.range.revision > chosen) throw new ClusterError("REVISION_FUTURE");
    const range = page.range.revision > 0n ? page.range : { ...page.range, revision: chosen };
    return { ...opened, ...(await this.#own.page({ ...page, range })) };
  }
}

/**
 * The keys whose acknowledged writes the read's revision must include. Kubernetes learns the
 * current revision of a prefix by reading it as one key, with a limit of one.
 */
function rangesBehind(read: Read): readonly KeyRange[] {
  const { range } = read;
  const isProbe = range?.limit === 1n && range.rangeEnd.length === 0 && range.revision <= 0n;
  return isProbe && !range.serializable
    ? [rangeOfPrefix(latin1FromBytes(range.key))]
    : [...touchedKeys(read)];
}

function highestRevisionOf({ range, txn }: Read): number {
  let highest = Number(range?.revision ?? 0n);
  for (const operation of txn === undefined ? [] : [...txn.success, ...txn.failure]) {
    const inner = { range: operation.requestRange, txn: operation.requestTxn };
    highest = Math.max(highest, highestRevisionOf(inner));
  }
  return highest;
}

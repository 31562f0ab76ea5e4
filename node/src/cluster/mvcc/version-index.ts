/**
 * A store's index: a tree of versions by key, and a tree of blocks by revision. It is derived from
 * the blocks, so it may be saved less often than they are: a load adds the blocks that it lacks.
 */
import { message, safeUint64, safeUint64s } from "@pyralog/chain/codec";
import type { TableWrite } from "#ports";
import type { PageCache } from "./pages/page-cache.ts";
import { PageStore, type CommittedValues, type Unsaved } from "./pages/page-store.ts";
import { Tree } from "./pages/tree.ts";
import { pageKey, rangeOfPages, type TableRange } from "./table-keys.ts";
import type { Place } from "./version-records.ts";

const headWire = message("pyralog.cluster.IndexHead", {
  nextPage: safeUint64(1),
  keysRoot: safeUint64(2),
  blocksRoot: safeUint64(3),
  /** The size of all versions. */
  bytes: safeUint64(4),
  /** Blocks that begin here or later are not in the index. */
  endMain: safeUint64(5),
  endSub: safeUint64(6),
  sparePages: safeUint64s(7),
});
const headPage = 0;

/** Bounds the versions that a start after a crash adds to the index again. */
const unindexedBytesMax = 24 * 1024 * 1024;
/** Changed pages are saved early if they take at most this share of the new versions' size. */
const cheapShare = 1 / 4;

/** `ahead` may be written in several batches; `writes` go into the checkpoint's, after them. */
export interface UnsavedIndex extends Unsaved {
  readonly ahead: Iterable<TableWrite>;
}

export const nothingUnsaved: UnsavedIndex = { ahead: [], writes: [], saved: () => undefined };

export class VersionIndex {
  readonly keys: Tree;
  /** One entry per block, whose `count` is its remaining versions, and the `LateVersions`. */
  readonly blocks: Tree;
  readonly pages: PageStore;
  /** Blocks that begin here or later are not in the index. */
  end: Place = { main: 0, sub: 0 };
  readonly #committed: CommittedValues;
  readonly #prefix: Uint8Array;
  #bytes = 0;
  #unindexedBytes = 0;
  /** Set if the saved index would be wrong for the next checkpoint, not just behind it. */
  #isOutdated = false;

  constructor(parts: {
    readonly cache: PageCache;
    readonly committed: CommittedValues;
    readonly prefix: Uint8Array;
  }) {
    this.#committed = parts.committed;
    this.#prefix = parts.prefix;
    this.pages = new PageStore(parts);
    this.keys = new Tree(this.pages);
    this.blocks = new Tree(this.pages);
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** After `open`: the pages that the saved index does not name, or all of a stale one. */
  get leftovers(): TableRange {
    const { nextId } = this.pages;
    return rangeOfPages(this.#prefix, nextId === 1 ? headPage : nextId);
  }

  /** Reads the saved index, unless a release that does not keep it has saved the store since. */
  open(isCurrent: boolean): void {
    const saved = isCurrent ? this.#committed.getSync(pageKey(this.#prefix, headPage)) : undefined;
    this.#isOutdated = saved === undefined;
    if (saved === undefined) return;
    const head = headWire.decode(saved);
    this.pages.nextId = head.nextPage;
    this.pages.spare = [...head.sparePages];
    this.keys.open(head.keysRoot);
    this.blocks.open(head.blocksRoot);
    this.#bytes = head.bytes;
    this.end = { main: head.endMain, sub: head.endSub };
  }

  added(bytes: number): void {
    this.#bytes += bytes;
    this.#unindexedBytes += bytes;
  }

  removed(bytes: number): void {
    this.#bytes -= bytes;
    this.#isOutdated = true;
  }

  get isBehind(): boolean {
    return this.#unindexedBytes >= unindexedBytesMax;
  }

  /** Whether to save it with this checkpoint. Random writes share more pages if it waits. */
  get isDue(): boolean {
    const { dirtyBytes, cache } = this.pages;
    const isCheap = dirtyBytes <= this.#unindexedBytes * cheapShare;
    return this.#isOutdated || isCheap || this.isBehind || cache.isCrowded;
  }

  /** No block may be open. */
  takeWrites(): UnsavedIndex {
    if (!this.#isOutdated && this.#unindexedBytes === 0) return nothingUnsaved;
    this.keys.settle();
    // A compaction is meant to free space, so it keeps no spare pages.
    const unused = this.pages.takeUnused(this.#isOutdated ? 0 : this.pages.dirtyCount);
    this.#isOutdated = false;
    this.#unindexedBytes = 0;
    const { writes: ahead, saved } = this.pages.takePages();
    const value = headWire.encode({
      nextPage: this.pages.nextId,
      keysRoot: this.keys.root,
      blocksRoot: this.blocks.root,
      bytes: this.#bytes,
      endMain: this.end.main,
      endSub: this.end.sub,
      sparePages: unused.spare,
    });
    const head = { key: pageKey(this.#prefix, headPage), value };
    return joinUnsaved([{ ahead, writes: [head], saved }, unused]);
  }
}

/** @yields the items of each part in turn */
export function* joined<Item>(parts: readonly Iterable<Item>[]): Generator<Item, undefined> {
  for (const part of parts) yield* part;
}

/** The same for the writes of several parts. */
export function joinUnsaved(parts: readonly (Unsaved & Partial<UnsavedIndex>)[]): UnsavedIndex {
  return {
    ahead: joined(parts.map(({ ahead = [] }) => ahead)),
    writes: joined(parts.map(({ writes }) => writes)),
    saved: () => {
      for (const { saved } of parts) saved();
    },
  };
}

/** A machine's two multi-version stores and their cache, as the driver loads and saves them. */
import {
  joinUnsaved,
  type PageCache,
  type TableRange,
  type UnsavedIndex,
  type VersionStorage,
} from "#cluster/mvcc";

/** Unsaved data is tolerated up to this size even with a smaller cache. */
const unsavedBytesMin = 8 * 1024;
/** The pages that one write ahead of a checkpoint takes from each store. */
const aheadBytesMax = 4 * 1024 * 1024;
const nearlyShare = 0.7;

export class MachineStorage {
  readonly cache: PageCache;
  /** In the order of their table keys. */
  readonly #stores: readonly VersionStorage[];
  readonly #needsAllVersions: () => boolean;

  constructor(parts: {
    readonly cache: PageCache;
    readonly stores: readonly VersionStorage[];
    readonly needsAllVersions: () => boolean;
  }) {
    this.cache = parts.cache;
    this.#stores = parts.stores;
    this.#needsAllVersions = parts.needsAllVersions;
  }

  /** Once `loadedRanges` are loaded: what to delete before anything is saved. */
  get leftovers(): readonly TableRange[] {
    return this.#stores.flatMap(({ leftovers }) => leftovers);
  }

  /** Once `loadedRanges` are loaded: the blocks to load next. */
  get blockRanges(): readonly { readonly store: VersionStorage; readonly range: TableRange }[] {
    const isAll = this.#needsAllVersions();
    return this.#stores.map((store) => ({ store, range: isAll ? store.all : store.unindexed }));
  }

  /** The number of versions that loading has added to the index. */
  get indexedVersions(): number {
    return this.#stores.reduce((sum, { indexedVersions }) => sum + indexedVersions, 0);
  }

  /** Whether changed pages alone are a reason for a checkpoint. */
  get isCrowded(): boolean {
    return this.cache.isCrowded && this.cache.dirtyBytes >= unsavedBytesMin;
  }

  /** Whether entries should wait until `takeAhead` or a checkpoint has freed memory. */
  get isBacklogged(): boolean {
    return this.#blocksShare > 1 || this.#pagesShare > 1;
  }

  get isNearlyBacklogged(): boolean {
    return Math.max(this.#blocksShare, this.#pagesShare) > nearlyShare;
  }

  /** The share of their limit that unsaved blocks take. */
  get #blocksShare(): number {
    let bytes = 0;
    for (const { blocks } of this.#stores) bytes += blocks.freshBytes;
    return bytes / Math.max(unsavedBytesMin, this.cache.bytesMax / 8);
  }

  get #pagesShare(): number {
    const { bytesMax, dirtyBytes, savingBytes } = this.cache;
    if (dirtyBytes === 0) return 0;
    return (dirtyBytes + savingBytes) / Math.max(2 * unsavedBytesMin, bytesMax);
  }

  /** During a load: the index so far, so that the next load resumes from there. */
  takeIndex(): UnsavedIndex {
    return joinUnsaved(this.#stores.map((store) => store.takeIndex()));
  }

  /**
   * What may be written in the middle of an entry; a load ignores it until a checkpoint follows.
   * Releases of the first feature level would take such blocks for saved state.
   */
  takeAhead({ hasBlocks }: { readonly hasBlocks: boolean }): UnsavedIndex {
    const bytesMax = this.#pagesShare > 1 ? aheadBytesMax : 0;
    const taken = this.#stores.map((store) => store.takeAhead({ bytesMax, hasBlocks }));
    const { writes, saved } = joinUnsaved(taken);
    return { ahead: writes, writes: [], saved };
  }
}

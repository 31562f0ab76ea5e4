/** Keeps a store's blocks and their index in step, and says what to load and to save. */
import type { Work } from "@pyralog/chain/base";
import type { TableWrite } from "#ports";
import { nameFromSpan } from "./key-range.ts";
import { isLate, LateVersions } from "./store/late-versions.ts";
import { Prefetch } from "./store/prefetch.ts";
import type { Entry } from "./pages/leaf.ts";
import type { PageCache } from "./pages/page-cache.ts";
import type { CommittedValues, Unsaved } from "./pages/page-store.ts";
import { SortedVersions } from "./sorted-versions.ts";
import { StoredRecord } from "./stored-record.ts";
import {
  placeFromVersionKey,
  rangeOfBlocks,
  versionKeyBytes,
  type StoreKeys,
  type TableRange,
} from "./table-keys.ts";
import { encodeState, type TableState } from "./table-state.ts";
import { VersionBlocks } from "./version-blocks.ts";
import { joinUnsaved, nothingUnsaved, VersionIndex, type UnsavedIndex } from "./version-index.ts";
import { comparePlaces, type Place, type Row, type Written } from "./version-records.ts";

export interface StorageOptions {
  readonly committed: CommittedValues;
  readonly cache: PageCache;
  readonly keys: StoreKeys;
  /** If false, the index stays in memory, and each load builds it from all blocks. */
  readonly savesIndex: boolean;
}

export class VersionStorage {
  readonly index: VersionIndex;
  readonly blocks: VersionBlocks;
  readonly late: LateVersions;
  readonly prefetch: Prefetch;
  readonly keys: StoreKeys;
  readonly savesIndex: boolean;
  removedBytes = 0;
  unsavedBytes = 0;
  /** What loading has added to the index, and the revision that it has reached. */
  indexedVersions = 0;
  loadedRevision = 0;
  #loaded: TableState | undefined;
  /** Loaded versions that `settle` has yet to add to the index. */
  #sorted: SortedVersions | undefined;

  constructor({ committed, cache, keys, savesIndex }: StorageOptions) {
    this.keys = keys;
    this.savesIndex = savesIndex;
    this.index = new VersionIndex({ cache, committed, prefix: keys.index });
    this.blocks = new VersionBlocks({ committed, prefix: keys.store, index: this.index });
    this.late = new LateVersions(this.index.blocks);
    const { index, blocks } = this;
    this.prefetch = new Prefetch({ prefetcher: committed.prefetcher, index, blocks });
  }

  open(state: TableState): void {
    this.#loaded = state;
    this.index.open(this.savesIndex && state.isIndexed === true);
  }

  /** After `open`: what was written ahead of a checkpoint that never came, or is stale. */
  get leftovers(): readonly TableRange[] {
    const later = rangeOfBlocks(this.keys.store, { main: this.savedRevision + 1, sub: 0 });
    return [later, this.index.leftovers];
  }

  get all(): TableRange {
    return rangeOfBlocks(this.keys.store, { main: 0, sub: 0 });
  }

  /** After `open`: the blocks that the saved index lacks. */
  get unindexed(): TableRange {
    return rangeOfBlocks(this.keys.store, this.index.end);
  }

  /** `key` is the block's key within the store. */
  load(
    [key, block]: readonly [Uint8Array, Uint8Array],
    visit: (name: string, record: StoredRecord) => void,
  ): void {
    const place = placeFromVersionKey(key);
    if (place.main > this.savedRevision) return;
    const isNew = comparePlaces(place, this.index.end) >= 0;
    let [count, isLateBlock] = [0, false];
    for (const record = new StoredRecord(block); record.next(); count++) {
      const name = nameFromSpan(record.key);
      if (isNew) {
        const sorted = this.#sorted;
        const before = sorted === undefined ? this.index.keys.newest(name) : undefined;
        const entry = entryOf(record, { block: place, length: record.length, before });
        if (sorted === undefined) this.#add(name, entry);
        else sorted.add(name, entry);
        isLateBlock = isLate(entry);
        if (isLateBlock && entry.main >= (this.#loaded?.compactRevision ?? 0)) this.late.add(entry);
      }
      visit(name, record);
    }
    this.loadedRevision = place.main;
    if (!isNew) return;
    this.blocks.register(place, { count, isLate: isLateBlock });
    this.indexedVersions += count;
  }

  /** Whether a load should `settle` and save its progress. */
  get isLoadBehind(): boolean {
    return this.#sorted?.isFull ?? (this.index.isBehind || this.index.pages.cache.isCrowded);
  }

  /** Makes `load` hold versions back until `settle`, to add them in the order of their keys. */
  sortLoads(): void {
    this.#sorted ??= new SortedVersions(this.index.pages.cache.bytesMax);
  }

  /** @yields between batches of versions */
  *settle(): Work<void> {
    const sorted = this.#sorted;
    this.#sorted = undefined;
    if (sorted === undefined) return;
    yield* sorted.drain((name, entry) => {
      const isLive = !entry.isDeletion;
      const isCreation = isLive && this.index.keys.newest(name)?.isLive !== true;
      this.#add(name, { ...entry, isLive, isCreation });
    });
  }

  /** `before` is the key's newest entry. */
  write(written: Written, { name, before }: { name: string; before: Entry | undefined }): void {
    const length = this.blocks.add(written);
    const entry = entryOf(written, { block: this.blocks.last, length, before });
    this.#add(name, entry);
    this.unsavedBytes += entry.bytes;
  }

  /** `arrival` is a new place in the open revision, where a block of late versions may begin. */
  writeLate(
    given: Written,
    options: { name: string; before: Entry | undefined; arrival: Place; compactRevision: number },
  ): Written {
    const { name, before, arrival, compactRevision } = options;
    const isListed = given.main >= compactRevision;
    const following = before?.main === given.main ? Math.max(given.sub, before.sub + 1) : given.sub;
    const place = { main: given.main, sub: following };
    const written = { ...given, sub: isListed ? this.late.freeSub(place) : following };
    const length = this.blocks.addLate(written, arrival);
    const entry = entryOf(written, { block: this.blocks.last, length, before });
    this.#add(name, entry);
    if (isListed) this.late.add(entry);
    this.unsavedBytes += entry.bytes;
    return written;
  }

  /** The version must be its key's oldest. */
  remove(name: string, row: Row): void {
    this.index.keys.remove(name, row);
    if (isLate(row)) this.late.remove(row);
    this.index.removed(row.bytes);
    this.unsavedBytes += this.blocks.remove(row);
    this.removedBytes += row.bytes;
  }

  /** Takes the changes since the last call. The index waits unless it is due or `isWhole`. */
  takeWrites(isWhole: boolean): UnsavedIndex {
    this.unsavedBytes = 0;
    this.removedBytes = 0;
    const blocks = this.blocks.takeWrites();
    const hasIndex = this.savesIndex && (isWhole || this.index.isDue);
    return joinUnsaved([blocks, hasIndex ? this.index.takeWrites() : nothingUnsaved]);
  }

  stateWrite(state: TableState): TableWrite {
    return { key: this.keys.state, value: encodeState({ ...state, isIndexed: this.savesIndex }) };
  }

  /** During a load: the index so far, and the loaded state marked as having one. */
  takeIndex(): UnsavedIndex {
    if (this.#loaded === undefined) return nothingUnsaved;
    const state = { ...nothingUnsaved, writes: [this.stateWrite(this.#loaded)] };
    return joinUnsaved([state, this.index.takeWrites()]);
  }

  /** Takes what may be written in the middle of an entry: up to `bytesMax` of pages, and blocks. */
  takeAhead({ bytesMax, hasBlocks }: { bytesMax: number; hasBlocks: boolean }): Unsaved {
    if (bytesMax > 0) this.index.keys.settle();
    const pages = this.savesIndex ? this.index.pages.takePages(bytesMax) : nothingUnsaved;
    return joinUnsaved([pages, hasBlocks ? this.blocks.takeFresh() : nothingUnsaved]);
  }

  get savedRevision(): number {
    return this.#loaded?.revision ?? 1;
  }

  #add(name: string, entry: Entry): void {
    this.index.keys.push(name, entry);
    this.index.added(entry.bytes);
  }
}

function entryOf(
  { main, sub, version, createRevision }: Place & Pick<Written, "version" | "createRevision">,
  { block, length, before }: { block: Place; length: number; before: Entry | undefined },
): Entry {
  return {
    main,
    sub,
    blockMain: block.main,
    blockSub: block.sub,
    bytes: length + versionKeyBytes,
    count: version,
    created: createRevision,
    isDeletion: version === 0,
    isLive: version !== 0,
    isCreation: version !== 0 && before?.isLive !== true,
  };
}

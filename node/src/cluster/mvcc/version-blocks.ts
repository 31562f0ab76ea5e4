/**
 * Groups versions into blocks of a few kilobytes, kept in memory until a checkpoint and then stored
 * as one engine entry each. An engine entry and an array per version would dominate the cost of a
 * write.
 */
import { defined, passing } from "@pyralog/chain/base";
import type { TableWrite } from "#ports";
import { CachedBlock } from "./store/cached-block.ts";
import { nameFromSpan } from "./key-range.ts";
import { isLate, listed } from "./store/late-versions.ts";
import type { Entry } from "./pages/leaf.ts";
import type { PageCache } from "./pages/page-cache.ts";
import type { CommittedValues, Unsaved } from "./pages/page-store.ts";
import { StoredRecord } from "./stored-record.ts";
import { versionKey } from "./table-keys.ts";
import type { VersionIndex } from "./version-index.ts";
import {
  comparePlaces,
  headerBytes,
  keyValueAt,
  nameOfPlace as nameOf,
  offsetOf,
  recordBytesMax,
  RecordSlab,
  withoutRecords,
  type Place,
  type PlaceName as Name,
  type Row,
  type Written,
} from "./version-records.ts";

export type { CommittedValues };

/**
 * Consecutively written versions. The first one's position is the block's key in the engine. Late
 * versions take the place of their arrival instead, so all blocks are in the order of writing.
 */
export interface Block extends Place {
  readonly bytes: Uint8Array;
}

/** A block, and the list of the index that has it. */
export interface ListedBlock extends Block {
  readonly list: string;
}

/** The versions removed from a block since the last checkpoint. */
interface Loss extends Place {
  readonly lost: Place[];
  isEmpty: boolean;
}

/** A read fetches a whole block. A larger version gets its own block. */
const blockBytes = 4096;
/** For the versions of one revision, which are often read together as well. */
const revisionBlockBytes = 8 * 1024;
const slabBytes = 256 * 1024;
/**
 * A shrunk block's weight toward the next checkpoint. All are written in one batch, whose sync
 * delays the log's, so each counts as a full one.
 */
const shrunkBytes = revisionBlockBytes;

export class VersionBlocks {
  /** The block that took the last version. */
  last: Place = { main: 0, sub: 0 };
  readonly #committed: CommittedValues;
  readonly #prefix: Uint8Array;
  readonly #index: VersionIndex;
  readonly #cache: PageCache;
  readonly #cached = new Map<Name, CachedBlock>();
  /** Closed blocks that the engine does not have yet, and those among them that were not taken. */
  readonly #unsaved = new Map<Name, Uint8Array>();
  readonly #fresh: Block[] = [];
  #freshBytes = 0;
  #losses = new Map<Name, Loss>();
  /** The losses of the checkpoint that is being saved. */
  #savingLosses: ReadonlyMap<Name, Loss> = new Map();
  #slab = new RecordSlab(0);
  /** The number of versions in the last block while it takes more, and its offset in the slab. */
  #openCount = 0;
  #openAt = 0;
  /** Set while the open block takes late versions: their places, which must differ within it. */
  #openLate: Set<Name> | undefined;
  /** Where the last read ended: a range often continues in the same block. */
  #cursor:
    | (Place & { readonly bytes: Uint8Array; readonly row: Place; offset: number })
    | undefined;
  /** The last version read, and whether the one before it was in the same block. */
  #lastRead: Row | undefined;
  #isInRun = false;

  constructor(parts: {
    readonly committed: CommittedValues;
    readonly prefix: Uint8Array;
    readonly index: VersionIndex;
  }) {
    this.#committed = parts.committed;
    this.#prefix = parts.prefix;
    this.#index = parts.index;
    this.#cache = parts.index.pages.cache;
  }

  /** The size of the blocks that `takeFresh` would return. */
  get freshBytes(): number {
    return this.#freshBytes;
  }

  /** Copies a version into the `last` block, and returns its KeyValue's length. In order only. */
  add(written: Written): number {
    this.#makeRoom(written, undefined);
    return this.#append(written);
  }

  addLate(written: Written, arrival: Place): number {
    const name = nameOf(written.main, written.sub);
    if (this.last.main !== arrival.main || this.#openLate?.has(name) !== false) this.close();
    this.#makeRoom(written, arrival);
    (this.#openLate ??= new Set()).add(name);
    return this.#append(written);
  }

  /** Adds a block to the index, in order. */
  register(place: Place, block: { readonly count: number; readonly isLate: boolean }): void {
    this.#index.blocks.push(listOf(block.isLate), blockEntry(place, block.count));
    this.#index.end = { main: place.main, sub: place.sub + 1 };
  }

  /** The block that has the place, or else the next one. */
  blockAt(place: Place): Block | undefined {
    const found = this.#isOpenAt(place) ? this.last : this.#index.blocks.until("", place);
    return found === undefined ? this.blockAfter(place) : this.#block(found);
  }

  blockAfter(place: Place): Block | undefined {
    if (this.#isOpenAt(place)) return undefined;
    const found = this.#index.blocks.after("", place);
    return found && this.#block(found);
  }

  /**
   * Blocks may be added or removed between steps. They pass by the cache, which they would flush.
   * @yields the remaining versions of each block that starts at or before the revision
   */
  *until(revision: number): Generator<ListedBlock, undefined> {
    const { blocks } = this.#index;
    for (const list of [listed.blocks, listed.lateBlocks]) {
      let block = blocks.after(list, { main: 0, sub: 0 });
      for (; block !== undefined && block.main <= revision; block = blocks.after(list, block)) {
        const bytes = this.#remaining(block, this.#inMemory(block) ?? this.#stored(block));
        yield { list, main: block.main, sub: block.sub, bytes };
      }
    }
  }

  /** @yields the blocks of late versions that arrived from that revision on */
  *lateSince(revision: number): Generator<Block, undefined> {
    const { blocks } = this.#index;
    let block = blocks.after(listed.lateBlocks, { main: revision, sub: -1 });
    for (; block; block = blocks.after(listed.lateBlocks, block)) yield this.#block(block);
  }

  /** The block's key in the engine, if a read would go there. */
  uncachedKey(place: Place): Uint8Array | undefined {
    return this.#inMemory(place) === undefined ? versionKey(place, this.#prefix) : undefined;
  }

  keyOf(row: Row): string {
    const bytes = this.#bytesOf({ main: row.blockMain, sub: row.blockSub });
    const record = new StoredRecord(bytes, offsetOf(bytes, { row, from: 0 }));
    record.next();
    return nameFromSpan(record.key);
  }

  /** The version's KeyValue, possibly as a view into its block. */
  read(row: Row): Uint8Array {
    const { blockMain: main, blockSub: sub } = row;
    const before = this.#cursor;
    const isSame = before?.main === main && before.sub === sub;
    const isLone = this.#noteRead(row);
    let bytes = isSame ? before.bytes : this.#inMemory({ main, sub });
    if (bytes === undefined) {
      const lent = this.#borrow({ main, sub });
      const isAdmitted = this.#cache.admits(lent.length);
      // A lone read copies only its version. A range will want the rest of the block.
      if (isLone && !isAdmitted) {
        return passing.copy(keyValueAt(lent, offsetOf(lent, { row, from: 0 })));
      }
      bytes = new Uint8Array(lent);
      if (isAdmitted) this.#admit(nameOf(main, sub), bytes);
    }
    const from = isSame && !isLate(row) && comparePlaces(before.row, row) <= 0 ? before.offset : 0;
    const offset = offsetOf(bytes, { row, from });
    this.#cursor = { main, sub, bytes, row, offset };
    return keyValueAt(bytes, offset);
  }

  /** Removes the version at the next checkpoint. Returns the bytes that this adds to it. */
  remove(row: Row): number {
    const { main, sub, blockMain, blockSub } = row;
    const list = listOf(isLate(row));
    const place = { main: blockMain, sub: blockSub };
    if (comparePlaces(place, this.last) === 0) this.close();
    const { blocks } = this.#index;
    const left = defined(blocks.until(list, place), "the index has each block").count - 1;
    if (left === 0) blocks.remove(list, place);
    else blocks.replace(list, blockEntry(place, left));
    const name = nameOf(blockMain, blockSub);
    const known = this.#losses.get(name);
    const loss = known ?? { main: blockMain, sub: blockSub, lost: [], isEmpty: false };
    loss.lost.push({ main, sub });
    loss.isEmpty = left === 0;
    if (known === undefined) this.#losses.set(name, loss);
    return known === undefined ? shrunkBytes : headerBytes;
  }

  close(): void {
    if (this.#openCount === 0) return;
    const { main, sub } = this.last;
    const bytes = this.#slab.bytes.subarray(this.#openAt, this.#slab.used);
    const list = listOf(this.#openLate !== undefined);
    this.#index.blocks.replace(list, blockEntry(this.last, this.#openCount));
    this.#openLate = undefined;
    this.#openCount = 0;
    this.#unsaved.set(nameOf(main, sub), bytes);
    this.#fresh.push({ main, sub, bytes });
    this.#freshBytes += bytes.length;
  }

  /** Returns the new and the shrunk blocks. */
  takeWrites(): Unsaved {
    this.close();
    const losses = this.#losses;
    this.#savingLosses = losses;
    this.#losses = new Map();
    const fresh = this.#takeFresh();
    const saved = (): void => {
      this.#saved(fresh);
      for (const name of losses.keys()) this.#evict(name);
      this.#savingLosses = new Map();
    };
    return { writes: this.#writes(fresh, losses), saved };
  }

  /** Returns the closed new blocks only. */
  takeFresh(): Unsaved {
    const fresh = this.#takeFresh();
    return { writes: this.#writes(fresh, new Map()), saved: () => this.#saved(fresh) };
  }

  /** Returns true unless this read or the last one stayed in the block of the one before it. */
  #noteRead(row: Row): boolean {
    const [last, wasInRun] = [this.#lastRead, this.#isInRun];
    this.#isInRun = last?.blockMain === row.blockMain && last.blockSub === row.blockSub;
    this.#lastRead = row;
    return !wasInRun && !this.#isInRun;
  }

  #takeFresh(): readonly Block[] {
    this.#freshBytes = 0;
    return this.#fresh.splice(0);
  }

  /** New blocks stay in the cache, as copies: a view would retain its whole slab. */
  #saved(fresh: readonly Block[]): void {
    for (const { main, sub, bytes } of fresh) {
      this.#unsaved.delete(nameOf(main, sub));
      if (this.#cache.admits(bytes.length)) this.#admit(nameOf(main, sub), bytes.slice());
    }
  }

  *#writes(
    fresh: readonly Block[],
    losses: ReadonlyMap<Name, Loss>,
  ): Generator<TableWrite, undefined> {
    for (const block of fresh) {
      if (losses.has(nameOf(block.main, block.sub))) continue;
      yield { key: versionKey(block, this.#prefix), value: block.bytes };
    }
    for (const loss of losses.values()) {
      const key = versionKey(loss, this.#prefix);
      if (loss.isEmpty) yield { key };
      else
        yield { key, value: withoutRecords(this.#inMemory(loss) ?? this.#stored(loss), loss.lost) };
    }
  }

  #isOpenAt(place: Place): boolean {
    const isOpen = this.#openCount > 0 && this.#openLate === undefined;
    return isOpen && comparePlaces(this.last, place) <= 0;
  }

  #append(written: Written): number {
    const slab = this.#slab;
    const start = slab.used + headerBytes;
    slab.write(written);
    this.#openCount++;
    return slab.used - start;
  }

  #makeRoom(written: Written, arrival: Place | undefined): void {
    if (arrival === undefined && this.#openLate !== undefined) this.close();
    this.#cursor = undefined;
    const length = recordBytesMax(written);
    const end = this.#slab.used + length;
    const hasRoom = end <= this.#slab.bytes.length;
    const bytesMax = written.sub === 0 ? blockBytes : revisionBlockBytes;
    if (this.#openCount > 0 && hasRoom && end - this.#openAt <= bytesMax) return;
    this.close();
    if (!hasRoom) this.#slab = new RecordSlab(Math.max(slabBytes, length));
    this.last = arrival ?? { main: written.main, sub: written.sub };
    this.#openAt = this.#slab.used;
    this.register(this.last, { count: 0, isLate: arrival !== undefined });
  }

  #block({ main, sub }: Place): Block {
    const row = { main, sub };
    const bytes = this.#bytesOf(row);
    this.#cursor = { main, sub, bytes, row, offset: 0 };
    return { main, sub, bytes: this.#remaining(row, bytes) };
  }

  /** Without the versions that the next checkpoint removes. */
  #remaining({ main, sub }: Place, bytes: Uint8Array): Uint8Array {
    if (this.#losses.size + this.#savingLosses.size === 0) return bytes;
    const name = nameOf(main, sub);
    const lost = [this.#losses, this.#savingLosses].flatMap((all) => all.get(name)?.lost ?? []);
    return withoutRecords(bytes, lost);
  }

  #bytesOf(place: Place): Uint8Array {
    const known = this.#inMemory(place);
    if (known !== undefined) return known;
    const bytes = this.#stored(place);
    if (this.#cache.admits(bytes.length)) this.#admit(nameOf(place.main, place.sub), bytes);
    return bytes;
  }

  #inMemory({ main, sub }: Place): Uint8Array | undefined {
    if (this.#openCount > 0 && main === this.last.main && sub === this.last.sub) {
      return this.#slab.bytes.subarray(this.#openAt, this.#slab.used);
    }
    const name = nameOf(main, sub);
    const cached = this.#cached.get(name);
    if (cached === undefined) return this.#unsaved.get(name);
    cached.isUsed = true;
    return cached.bytes;
  }

  #stored(place: Place): Uint8Array {
    this.#cache.reads++;
    const bytes = this.#committed.getSync(versionKey(place, this.#prefix));
    return defined(bytes, "the engine has what the index names");
  }

  /** Valid until the engine's next read. */
  #borrow(place: Place): Uint8Array {
    if (this.#committed.borrowSync === undefined) return this.#stored(place);
    this.#cache.reads++;
    const bytes = this.#committed.borrowSync(versionKey(place, this.#prefix));
    return defined(bytes, "the engine has what the index names");
  }

  #admit(name: Name, bytes: Uint8Array): void {
    const block = new CachedBlock({ name, bytes, home: this.#cached });
    this.#cached.set(name, block);
    this.#cache.add(block);
    this.#cache.trim();
  }

  #evict(name: Name): void {
    const block = this.#cached.get(name);
    if (block === undefined) return;
    this.#cached.delete(name);
    this.#cache.remove(block);
  }
}

function listOf(isLateBlock: boolean): string {
  return isLateBlock ? listed.lateBlocks : listed.blocks;
}

function blockEntry({ main, sub }: Place, count: number): Entry {
  return {
    main,
    sub,
    blockMain: main,
    blockSub: 0,
    bytes: 0,
    count,
    created: main,
    isDeletion: false,
    isLive: false,
    isCreation: false,
  };
}

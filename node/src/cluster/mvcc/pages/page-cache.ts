/**
 * One memory budget for the index pages and value blocks of a machine's stores. Saved items are
 * evicted in CLOCK order; unsaved ones stay, and only count against the budget.
 */
export const cacheBytesDefault: number = 64 * 1024 * 1024;

const pageBytesMax = 2048;
const pageBytesMin = 128;
/** A smaller cache gets smaller pages, each of this share of it. */
const pagesMin = 64;
const missesPerPause = 16;
/** A prime, so that reads which each offer a page and a block get both their turns. */
const offersPerAdmission = 7;

export abstract class Cached {
  /** What the item counts for in the budget. */
  countedBytes = 0;
  /** Set by each use; spares the item once. */
  isUsed = false;
  older: Cached | undefined;
  newer: Cached | undefined;

  abstract readonly kind: "page" | "block";
  abstract evicted(): void;
}

/** Items in the order of their admission. */
class Queue {
  bytes = 0;
  #oldest: Cached | undefined;
  #newest: Cached | undefined;

  add(item: Cached): void {
    item.older = this.#newest;
    if (this.#newest === undefined) this.#oldest = item;
    else this.#newest.newer = item;
    this.#newest = item;
    this.bytes += item.countedBytes;
  }

  remove(item: Cached): void {
    const { older, newer } = item;
    if (older === undefined) this.#oldest = newer;
    else older.newer = newer;
    if (newer === undefined) this.#newest = older;
    else newer.older = older;
    item.older = undefined;
    item.newer = undefined;
    this.bytes -= item.countedBytes;
  }

  evict(): void {
    for (let item = this.#oldest; item !== undefined; item = this.#oldest) {
      this.remove(item);
      if (!item.isUsed) return item.evicted();
      item.isUsed = false;
      this.add(item);
    }
  }
}

export class PageCache {
  readonly bytesMax: number;
  /** The size at which a page splits. Stored pages may have any size. */
  readonly pageBytes: number;
  /** Pages changed since they were last taken for saving. */
  dirtyBytes = 0;
  /** Pages that are being saved. */
  savingBytes = 0;
  /** Reads from the engine so far. */
  reads = 0;
  /** Pages evicted so far. */
  evictions = 0;
  readonly #engine: { readonly slowReads: number } | undefined;
  #pausedAt = 0;
  #offers = 0;
  readonly #pages = new Queue();
  readonly #blocks = new Queue();

  constructor(bytesMax: number = cacheBytesDefault, engine?: { readonly slowReads: number }) {
    this.bytesMax = bytesMax;
    this.#engine = engine;
    const share = Math.floor(bytesMax / pagesMin);
    this.pageBytes = Math.max(pageBytesMin, Math.min(pageBytesMax, share));
  }

  get bytes(): number {
    return this.#pages.bytes + this.#blocks.bytes + this.dirtyBytes + this.savingBytes;
  }

  /** The measure by which long work yields: `reads`, with a slow one counted as many. */
  get misses(): number {
    return this.reads + missesPerPause * this.slowReads;
  }

  /** The reads so far that waited for the disk. */
  get slowReads(): number {
    return this.#engine?.slowReads ?? 0;
  }

  /** Whether changed pages take so much of the budget that they should be saved. */
  get isCrowded(): boolean {
    return 2 * this.dirtyBytes >= this.bytesMax;
  }

  /** True once for every few reads from the engine: long work should then yield. */
  isPauseDue(): boolean {
    if (this.misses < this.#pausedAt + missesPerPause) return false;
    this.#pausedAt = this.misses;
    return true;
  }

  /**
   * Whether to cache a block. A full cache takes only some: a hot block soon gets its turn, while
   * one that is used once would cost the garbage collector more than its read.
   */
  admits(bytes: number): boolean {
    return this.bytes + 2 * bytes <= this.bytesMax || ++this.#offers % offersPerAdmission === 0;
  }

  /** The same for the leaf of a lone read, once pages have their share of the room. */
  admitsPage(): boolean {
    return 3 * this.#blocks.bytes > this.#room + this.#room / 8 || this.admits(this.pageBytes);
  }

  add(item: Cached): void {
    (item.kind === "page" ? this.#pages : this.#blocks).add(item);
  }

  /** The item must have been added. */
  remove(item: Cached): void {
    (item.kind === "page" ? this.#pages : this.#blocks).remove(item);
  }

  /**
   * Call only where no page is in use. A page serves more keys than a block, and writes too, so
   * blocks go first, down to a third of the room. Unsaved pages leave at least an eighth of it.
   */
  trim(): void {
    const room = this.#room;
    while (this.#pages.bytes + this.#blocks.bytes > room) {
      if (3 * this.#blocks.bytes > room) this.#blocks.evict();
      else {
        this.#pages.evict();
        this.evictions++;
      }
    }
  }

  get #room(): number {
    return Math.max(this.bytesMax - this.dirtyBytes - this.savingBytes, this.bytesMax / 8);
  }
}

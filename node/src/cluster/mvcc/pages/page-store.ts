/**
 * The pages of one store's trees. A changed page gets another id, so it may be written at any time:
 * the saved trees stay whole until one batch names the new roots and frees the old pages.
 */
import { defined, emptyBytes } from "@pyralog/chain/base";
import type { Table, TableWrite } from "#ports";
import { pageKey } from "../table-keys.ts";
import { Branch } from "./branch.ts";
import { Leaf } from "./leaf.ts";
import type { PageCache } from "./page-cache.ts";
import { pageKinds, type Page, type Taken } from "./page.ts";

/** The engine's last checkpoint. A machine that saves secondary indexes needs `scanSync`. */
export interface CommittedValues extends Pick<Table, "getSync" | "borrowSync" | "scanSync"> {
  readonly prefetcher?: Prefetcher;
}

/** Reads entries on another thread, and keeps them for the synchronous reads that follow. */
export interface Prefetcher {
  /** Whether reads have lately waited for the disk. */
  readonly isDue: boolean;
  /** The synchronous reads so far that did. */
  readonly slowReads: number;
  has(key: Uint8Array): boolean;
  /** Never rejects, and may keep none of them. */
  fetch(keys: readonly Uint8Array[]): Promise<void>;
}

export interface Unsaved {
  /** Generated lazily and iterable once. */
  readonly writes: Iterable<TableWrite>;
  readonly saved: () => void;
}

const isStored = "the engine has the pages that the index names";

export class PageStore {
  readonly cache: PageCache;
  nextId = 1;
  /** Ids of pages that no saved tree names. Overwriting one saves the engine a deletion. */
  spare: number[] = [];
  readonly #committed: CommittedValues;
  readonly #prefix: Uint8Array;
  readonly #pages = new Map<number, Page>();
  readonly #dirty = new Set<Page>();
  #dirtyBytes = 0;
  /** Pages that the trees no longer name, but the saved ones may. */
  readonly #freed: number[] = [];

  constructor(parts: {
    readonly cache: PageCache;
    readonly committed: CommittedValues;
    readonly prefix: Uint8Array;
  }) {
    this.cache = parts.cache;
    this.#committed = parts.committed;
    this.#prefix = parts.prefix;
  }

  get dirtyCount(): number {
    return this.#dirty.size;
  }

  get dirtyBytes(): number {
    return this.#dirtyBytes;
  }

  /** Id zero is the root of an empty tree. The page is valid until the cache is trimmed. */
  get(id: number): Page {
    const page = this.#pages.get(id);
    if (page === undefined) return id === 0 ? new Leaf() : this.#read(id);
    page.isUsed = true;
    return page;
  }

  /** As `get`, but a full cache seldom takes a leaf. That is then valid until the next read. */
  glance(id: number): Page {
    if (id === 0 || this.#pages.has(id) || this.cache.admitsPage()) return this.get(id);
    const key = pageKey(this.#prefix, id);
    const committed = this.#committed;
    const lent = defined(committed.borrowSync?.(key) ?? committed.getSync(key), isStored);
    if (lent[0] !== pageKinds.leaf) return this.#admit(id, Branch.decode(lent));
    this.cache.reads++;
    return new Leaf(lent);
  }

  /** The page if it is in memory. */
  peek(id: number): Page | undefined {
    const page = this.#pages.get(id);
    if (page !== undefined) page.isUsed = true;
    return page;
  }

  /** The page's key in the engine, if `get` would read it from there. */
  uncachedKey(id: number): Uint8Array | undefined {
    return id === 0 || this.#pages.has(id) ? undefined : pageKey(this.#prefix, id);
  }

  /** Call before changing a page, and then store its id in its parent. Also takes new pages. */
  change(page: Page): void {
    if (page.isDirty) return;
    this.free(page);
    page.id = this.spare.pop() ?? this.nextId++;
    page.isDirty = true;
    page.home = this.#pages;
    this.#pages.set(page.id, page);
    this.#dirty.add(page);
    this.resized(page);
  }

  /** Call after changing a page. */
  resized(page: Page): void {
    this.#count(page.memoryBytes - page.countedBytes);
    page.countedBytes = page.memoryBytes;
  }

  free(page: Page): void {
    if (page.id === 0) return;
    this.#pages.delete(page.id);
    if (page.isDirty) {
      this.#dirty.delete(page);
      this.#count(-page.countedBytes);
      this.spare.push(page.id);
    } else {
      if (page.taken === undefined) this.cache.remove(page);
      else page.taken.encoded ??= page.encode();
      page.taken = undefined;
      this.#freed.push(page.id);
    }
    page.countedBytes = 0;
  }

  /** Takes changed pages, the longest changed first. They may be written in several batches. */
  takePages(bytesMax: number = Number.POSITIVE_INFINITY): Unsaved {
    const all: Taken[] = [];
    let bytes = 0;
    for (const page of this.#dirty) {
      if (bytes >= bytesMax) break;
      bytes += page.countedBytes;
      page.isDirty = false;
      page.taken = { id: page.id, page, encoded: undefined };
      all.push(page.taken);
    }
    if (all.length === this.#dirty.size) this.#dirty.clear();
    else for (const { page } of all) this.#dirty.delete(page);
    this.#count(-bytes);
    this.cache.savingBytes += bytes;
    const saved = (): void => {
      this.cache.savingBytes -= bytes;
      for (const taken of all) {
        if (taken.page.taken !== taken) continue;
        taken.page.taken = undefined;
        this.#keep(taken.page);
      }
    };
    return { writes: this.#writes(all), saved };
  }

  /**
   * For the batch with the current roots: the unused ids to record, at most `spareMax`, and the
   * deletions of the others.
   */
  takeUnused(spareMax: number): Unsaved & { readonly spare: readonly number[] } {
    const freed = this.#freed.splice(0);
    const deleted = this.spare.splice(spareMax).concat(freed.splice(spareMax - this.spare.length));
    const saved = (): void => void (this.spare = this.spare.concat(freed));
    return { spare: this.spare.concat(freed), writes: this.#deletions(deleted), saved };
  }

  /** A leaf of old versions alone is seldom read, and would only burden the garbage collector. */
  #keep(page: Page): void {
    if (!(page instanceof Leaf) || page.deadCount < page.length) return this.cache.add(page);
    page.evicted();
    this.cache.evictions++;
  }

  *#writes(all: readonly Taken[]): Generator<TableWrite, undefined> {
    for (const taken of all) {
      const value = taken.encoded ?? taken.page.encode();
      taken.encoded = emptyBytes;
      yield { key: pageKey(this.#prefix, taken.id), value };
    }
  }

  *#deletions(ids: readonly number[]): Generator<TableWrite, undefined> {
    for (const id of ids) yield { key: pageKey(this.#prefix, id) };
  }

  #count(bytes: number): void {
    this.#dirtyBytes += bytes;
    this.cache.dirtyBytes += bytes;
  }

  #read(id: number): Page {
    const stored = defined(this.#committed.getSync(pageKey(this.#prefix, id)), isStored);
    return this.#admit(id, stored[0] === pageKinds.leaf ? new Leaf(stored) : Branch.decode(stored));
  }

  #admit(id: number, page: Page): Page {
    page.id = id;
    page.home = this.#pages;
    page.countedBytes = page.memoryBytes;
    this.#pages.set(id, page);
    this.cache.add(page);
    this.cache.reads++;
    return page;
  }
}

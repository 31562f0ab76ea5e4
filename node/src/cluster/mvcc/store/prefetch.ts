/**
 * Tells the engine what a read is about to need, so that another thread waits for a slow disk. No
 * result depends on it: a read that finds nothing prefetched waits for the disk itself.
 */
import type { Work } from "@pyralog/chain/base";
import { isSingle, type KeyRange } from "../key-range.ts";
import { Branch } from "../pages/branch.ts";
import type { Prefetcher } from "../pages/page-store.ts";
import { boundOf } from "../pages/page.ts";
import type { ListedBlock, VersionBlocks } from "../version-blocks.ts";
import type { VersionIndex } from "../version-index.ts";
import type { Place, Row } from "../version-records.ts";

interface Parts {
  readonly prefetcher: Prefetcher | undefined;
  readonly index: VersionIndex;
  readonly blocks: VersionBlocks;
}

/** More than the depth of any tree. A fetch that fails is repeated no more often. */
const levelsMax = 8;
const blocksAhead = 16;

export class Prefetch {
  readonly #parts: Parts;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  get isDue(): boolean {
    return this.#parts.prefetcher?.isDue === true;
  }

  /** @yields for each level of index pages on the way to the ends of the ranges */
  *pages(ranges: readonly KeyRange[]): Work<void> {
    const names = ranges.flatMap((range) =>
      isSingle(range) ? range.from : [range.from, range.to],
    );
    for (let level = 0; level < levelsMax; level++) {
      const fetched = this.#fetch(names.map((name) => this.#absentPage(name)));
      if (fetched === undefined) return;
      yield fetched;
    }
  }

  /** If the block of the row at that index is absent, fetches it and the next ones. */
  valuesFrom(rows: readonly Row[], at: number): Promise<void> | undefined {
    const row = rows[at];
    if (!this.isDue || row === undefined || this.#absentValue(row) === undefined) return undefined;
    return this.values(rows.slice(at, at + blocksAhead));
  }

  values(rows: readonly Row[]): Promise<void> | undefined {
    return this.#fetch(rows.map((row) => this.#absentValue(row)));
  }

  /** If the block after this one is absent, fetches it and the next ones. */
  blocksAfter(block: ListedBlock): Promise<void> | undefined {
    if (!this.isDue) return undefined;
    const keys: (Uint8Array | undefined)[] = [];
    for (let last: Place = block; keys.length < blocksAhead;) {
      const next = this.#parts.index.blocks.after(block.list, last);
      if (next === undefined) break;
      keys.push(this.#absentBlock(next));
      if (keys[0] === undefined) break;
      last = next;
    }
    return this.#fetch(keys);
  }

  #fetch(keys: readonly (Uint8Array | undefined)[]): Promise<void> | undefined {
    const absent = keys.filter((key) => key !== undefined);
    return absent.length === 0 ? undefined : this.#parts.prefetcher?.fetch(absent);
  }

  /** The first page on the way to the key that only the disk has. Caches those above it. */
  #absentPage(name: string): Uint8Array | undefined {
    const { keys, pages } = this.#parts.index;
    const position = boundOf(name);
    pages.cache.trim();
    for (let id = keys.root; ;) {
      const absent = this.#unlessFetched(pages.uncachedKey(id));
      if (absent !== undefined) return absent;
      const page = pages.get(id);
      if (!(page instanceof Branch)) return undefined;
      ({ id } = page.childAt(page.search(position)));
    }
  }

  #absentValue({ blockMain, blockSub }: Row): Uint8Array | undefined {
    return this.#absentBlock({ main: blockMain, sub: blockSub });
  }

  #absentBlock(place: Place): Uint8Array | undefined {
    return this.#unlessFetched(this.#parts.blocks.uncachedKey(place));
  }

  #unlessFetched(key: Uint8Array | undefined): Uint8Array | undefined {
    return key === undefined || this.#parts.prefetcher?.has(key) === true ? undefined : key;
  }
}

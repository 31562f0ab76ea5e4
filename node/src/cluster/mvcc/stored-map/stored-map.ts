/**
 * A sorted map of Latin-1 strings, for replicated state that grows with the number of keys: leases'
 * keys, tombstones, a moving prefix's order. It is a B+ tree in the table, which checkpoints save
 * and snapshots carry. Unlike the table it takes keys of any length, and scans synchronously.
 */
import { defined } from "@pyralog/chain/base";
import type { TableWrite } from "#ports";
import { endless, type KeyRange } from "../key-range.ts";
import type { CommittedValues } from "../version-blocks.ts";
import { MapPages, noPage, type Page } from "./map-pages.ts";

export type MapEntry = readonly [key: string, value: string];

interface MapLimits {
  readonly pageBytes: number;
  readonly cacheBytes: number;
}

const mapLimits: MapLimits = { pageBytes: 2048, cacheBytes: 8 * 1024 * 1024 };
/** A page of long keys is larger than `pageBytes`. */
const splitKeysMin = 4;

/** An inner page on the way to a leaf, and the child taken. */
interface Turn {
  readonly number: number;
  readonly at: number;
}

export class StoredMap {
  readonly #pages: MapPages;
  readonly #pageBytes: number;

  constructor(committed: CommittedValues, { pageBytes, cacheBytes } = mapLimits) {
    this.#pages = new MapPages(committed, cacheBytes);
    this.#pageBytes = pageBytes;
  }

  /**
   * False while a table that was saved without the map is loaded. Its users then derive their
   * entries from every version, which the load must show them in order; it may repeat some.
   */
  get isComplete(): boolean {
    return this.#pages.header.isComplete;
  }

  complete(): void {
    this.#pages.header.isComplete = true;
  }

  get unsavedBytes(): number {
    return this.#pages.unsavedBytes;
  }

  takeWrites(): { readonly writes: Iterable<TableWrite>; readonly saved: () => void } {
    return this.#pages.takeWrites();
  }

  get(key: string): string | undefined {
    if (this.#pages.header.root === noPage) return undefined;
    const { keys, values } = this.#pages.read(this.#leafOf(key));
    const at = countUntil(keys, key) - 1;
    return at >= 0 && keys[at] === key ? values[at] : undefined;
  }

  set(key: string, value: string): void {
    const pages = this.#pages;
    if (pages.header.root === noPage) pages.header.root = pages.add(pageOf({}));
    const path: Turn[] = [];
    const number = this.#leafOf(key, path);
    const leaf = pages.change(number);
    const at = countUntil(leaf.keys, key);
    if (at > 0 && leaf.keys[at - 1] === key) {
      leaf.bytes += value.length - (leaf.values[at - 1]?.length ?? 0);
      leaf.values[at - 1] = value;
      return;
    }
    leaf.keys.splice(at, 0, key);
    leaf.values.splice(at, 0, value);
    leaf.bytes += key.length + value.length;
    this.#split(number, path);
  }

  /** Only empty pages are removed; sparse ones are not merged. */
  delete(key: string): void {
    if (this.#pages.header.root === noPage) return;
    const path: Turn[] = [];
    const number = this.#leafOf(key, path);
    const { keys } = this.#pages.read(number);
    const at = countUntil(keys, key) - 1;
    if (at < 0 || keys[at] !== key) return;
    if (keys.length === 1) return this.#unlink(number, path);
    const leaf = this.#pages.change(number);
    leaf.keys.splice(at, 1);
    leaf.bytes -= key.length + (leaf.values.splice(at, 1)[0]?.length ?? 0);
  }

  first(range: KeyRange): MapEntry | undefined {
    return this.#run(range, 1)[0];
  }

  /**
   * The map may change between steps, but a run of entries is read at once: only those already
   * yielded may be deleted.
   * @yields the entries of the range, in order
   */
  *within({ from, to }: KeyRange): Generator<MapEntry, undefined> {
    for (let next = from; ;) {
      const run = this.#run({ from: next, to }, Number.POSITIVE_INFINITY);
      const last = run.at(-1);
      if (last === undefined) return;
      yield* run;
      next = `${last[0]}\0`;
    }
  }

  /** The range's first entries, from one leaf. */
  #run({ from, to }: KeyRange, max: number): readonly MapEntry[] {
    const run: MapEntry[] = [];
    if (this.#pages.header.root === noPage) return run;
    for (let next = from; run.length === 0 && next < to;) {
      const path: Turn[] = [];
      const { keys, values } = this.#pages.read(this.#leafOf(next, path));
      let at = countUntil(keys, next);
      if (at > 0 && keys[at - 1] === next) at--;
      for (let key = keys[at]; key !== undefined && run.length < max; key = keys[++at]) {
        if (key >= to) return run;
        run.push([key, values[at] ?? ""]);
      }
      next = endless;
      for (const turn of path) next = this.#pages.read(turn.number).keys[turn.at] ?? next;
    }
    return run;
  }

  #leafOf(key: string, path?: Turn[]): number {
    for (let number = this.#pages.header.root; ;) {
      const { keys, children } = this.#pages.read(number);
      if (children.length === 0) return number;
      const at = countUntil(keys, key);
      path?.push({ number, at });
      number = defined(children[at], "an inner page has a child before and after each key");
    }
  }

  #split(number: number, path: Turn[]): void {
    const pages = this.#pages;
    const page = pages.change(number);
    if (page.bytes <= this.#pageBytes || page.keys.length < splitKeysMin) return;
    const half = page.keys.length >> 1;
    const isLeaf = page.children.length === 0;
    const keys = page.keys.splice(half);
    const separator = isLeaf ? between(page.keys.at(-1), keys[0]) : (keys.shift() ?? "");
    const [values, children] = [page.values.splice(half), page.children.splice(half + 1)];
    const right = pages.add(pageOf({ keys, values, children }));
    page.bytes = pageOf(page).bytes;
    const turn = path.pop();
    if (turn === undefined) {
      pages.header.root = pages.add(pageOf({ keys: [separator], children: [number, right] }));
      return;
    }
    const parent = pages.change(turn.number);
    parent.keys.splice(turn.at, 0, separator);
    parent.children.splice(turn.at + 1, 0, right);
    parent.bytes += separator.length;
    this.#split(turn.number, path);
  }

  #unlink(number: number, path: Turn[]): void {
    const pages = this.#pages;
    pages.remove(number);
    const turn = path.pop();
    if (turn === undefined) {
      pages.header.root = noPage;
      return;
    }
    const parent = pages.change(turn.number);
    parent.children.splice(turn.at, 1);
    parent.bytes -= parent.keys.splice(Math.max(0, turn.at - 1), 1)[0]?.length ?? 0;
    if (parent.children.length === 0) this.#unlink(turn.number, path);
  }
}

export function rangeUnder(prefix: string): KeyRange {
  return { from: prefix, to: prefix + endless };
}

/** Seven characters that sort like the number, which is a non-negative safe integer. */
export function sortable(number: number): string {
  const high = Math.floor(number / 0x1_0000_0000);
  const [one, two, three] = [high >>> 16, (high >>> 8) & 0xff, high & 0xff];
  const [four, five, six] = [number >>> 24, (number >>> 16) & 0xff, (number >>> 8) & 0xff];
  return String.fromCharCode(one, two, three, four, five, six, number & 0xff);
}

function pageOf({ keys = [], values = [], children = [] }: Partial<Page>): Page {
  let bytes = 0;
  for (const strings of [keys, values]) for (const { length } of strings) bytes += length;
  return { keys, values, children, bytes };
}

/** The shortest string above `before` and not above `after`. */
function between(before = "", after = ""): string {
  let length = 0;
  while (length < before.length && before[length] === after[length]) length++;
  return after.slice(0, length + 1);
}

/** The number of keys that are not above the given one. */
function countUntil(keys: readonly string[], key: string): number {
  let [low, high] = [0, keys.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((keys[middle] ?? "") <= key) low = middle + 1;
    else high = middle;
  }
  return low;
}

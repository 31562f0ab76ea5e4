/**
 * A page of entries, searched and changed in its stored form: an object per entry would take five
 * times the memory, and every garbage collection would visit it.
 */
import { assert } from "@pyralog/chain/base";
import type { Row } from "../version-records.ts";
import { PageBytes, varintBytesMax } from "./page-bytes.ts";
import { boundOf, Page, pageKinds, top, type Bound, type Summary } from "./page.ts";

export interface Entry extends Row {
  /** Whether this is the newest version, and no deletion. */
  readonly isLive: boolean;
  /** Whether the key did not exist before this version. */
  readonly isCreation: boolean;
}

export interface Keyed {
  readonly key: string;
  readonly entry: Entry;
}

const flags = { live: 1, deletion: 2, creation: 4, createdHere: 8, late: 16 } as const;
/** An entry's length after its key fits one byte. */
const fieldsBytesMax = 1 + 7 * varintBytesMax;
/** The page, its array and buffer, and its place in the map. */
const overheadBytes = 480;
const startBytes = 10;
/** Room for the entry that makes a page split. */
const spareBytes = 128;
const noEntries = Uint8Array.of(pageKinds.leaf);

const cursor = new PageBytes();
const fields = new PageBytes().moveTo(new Uint8Array(fieldsBytesMax), 0);

export class Leaf extends Page {
  /** The number of entries that are not live. */
  deadCount = 0;
  #bytes: Uint8Array;
  #used: number;
  /** Whether the engine may hold the bytes too, so that a change must copy them. */
  #isShared = true;
  #starts: number[] = [];
  /** The last insertion's index, and its distance from the one before: 0 or 1 in a sequence. */
  #insertedAt = -2;
  #stride = -1;

  constructor(stored: Uint8Array = noEntries) {
    super();
    this.#bytes = stored;
    this.#used = stored.length;
    for (cursor.moveTo(stored, 1); cursor.at < stored.length;) {
      this.#starts.push(cursor.at);
      cursor.skipText();
      if (((stored[cursor.at + 1] ?? 0) & flags.live) === 0) this.deadCount++;
      cursor.skipText();
    }
    assert(cursor.at === stored.length, "a leaf holds whole entries");
  }

  get length(): number {
    return this.#starts.length;
  }

  get storedBytes(): number {
    return this.#used;
  }

  get memoryBytes(): number {
    return overheadBytes + this.#bytes.length + startBytes * this.#starts.length;
  }

  encode(): Uint8Array {
    this.#isShared = true;
    return this.#bytes.subarray(0, this.#used);
  }

  /** The index of the first entry that does not sort before the position. */
  search(position: Bound): number {
    let low = 0;
    let high = this.#starts.length;
    if (this.#insertedAt === high - 1 && this.#isBefore(high - 1, position)) return high;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.#isBefore(middle, position)) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  hasKey(at: number, key: string): boolean {
    return at < this.#starts.length && this.#compareKey(at, key) === 0;
  }

  keyAt(at: number): string {
    return cursor.moveTo(this.#bytes, this.#startOf(at)).text();
  }

  isLive(at: number): boolean {
    return (this.#flagsAt(at) & flags.live) !== 0;
  }

  isLiveKey(at: number, key: string): boolean {
    return this.hasKey(at, key) && this.isLive(at);
  }

  entryAt(at: number): Entry {
    const set = this.#flagsAt(at);
    const main = cursor.number();
    return {
      main,
      sub: cursor.number(),
      blockMain: (set & flags.late) === 0 ? main - cursor.number() : main + cursor.number(),
      blockSub: cursor.number(),
      bytes: cursor.number(),
      count: cursor.number(),
      created: (set & flags.createdHere) === 0 ? cursor.number() : main,
      isDeletion: (set & flags.deletion) !== 0,
      isLive: (set & flags.live) !== 0,
      isCreation: (set & flags.creation) !== 0,
    };
  }

  /** The live entries in a stretch, with the creations and deletions after the revision undone. */
  count({ from, to }: { readonly from: number; readonly to: number }, revision: number): number {
    let count = 0;
    for (let at = from; at < to; at++) {
      const set = this.#flagsAt(at);
      count += set & flags.live;
      if (cursor.number() <= revision) continue;
      if ((set & flags.creation) !== 0) count--;
      if ((set & flags.deletion) !== 0) count++;
    }
    return count;
  }

  summary(): Summary {
    let changed = 0;
    for (let at = 0; at < this.length; at++) {
      const isCounted = (this.#flagsAt(at) & (flags.creation | flags.deletion)) !== 0;
      if (isCounted) changed = Math.max(changed, cursor.number());
    }
    return { live: this.length - this.deadCount, dead: Math.min(1, this.deadCount), changed };
  }

  /** Makes room for changes. Call before each. */
  reserve(pageBytes: number): void {
    if (this.#isShared) this.#moveTo(Math.max(this.#used, pageBytes) + spareBytes);
  }

  insert(at: number, { key, entry }: Keyed): void {
    encodeFields(entry, entry.isLive);
    cursor.moveTo(scratch, 0).putNumber(key.length);
    const length = cursor.at + key.length + 1 + fields.at;
    if (this.#used + length > this.#bytes.length) this.#moveTo(this.#used + length + spareBytes);
    const [bytes, starts, start] = [this.#bytes, this.#starts, this.#startOf(at)];
    if (start < this.#used) bytes.copyWithin(start + length, start, this.#used);
    this.#used += length;
    starts.push(start);
    for (let later = starts.length - 1; later > at; later--) {
      starts[later] = (starts[later - 1] ?? 0) + length;
    }
    cursor.moveTo(bytes, start).putText(key);
    let to = cursor.at;
    bytes[to++] = fields.at;
    for (let from = 0; from < fields.at; from++) bytes[to++] = fields.bytes[from] ?? 0;
    if (!entry.isLive) this.deadCount++;
    this.#stride = at - this.#insertedAt;
    this.#insertedAt = at;
  }

  /** Inserts encoded entries, none of which is live. */
  insertReplaced(at: number, encoded: Uint8Array): void {
    const { length } = encoded;
    if (this.#used + length > this.#bytes.length) this.#moveTo(this.#used + length + spareBytes);
    const [starts, start] = [this.#starts, this.#startOf(at)];
    this.#bytes.copyWithin(start + length, start, this.#used);
    this.#bytes.set(encoded, start);
    this.#used += length;
    const later = starts.splice(at);
    for (cursor.moveTo(encoded, 0); cursor.at < length; this.deadCount++) {
      starts.push(start + cursor.at);
      cursor.skipText();
      cursor.skipText();
    }
    for (const one of later) starts.push(one + length);
    this.#insertedAt = -2;
  }

  /** Whether the page is within that size, and its buffer takes one more entry of the key. */
  hasRoom(key: string, pageBytes: number): boolean {
    const end = this.#used + varintBytesMax + key.length + 1 + fieldsBytesMax;
    return !this.#isShared && this.#used <= pageBytes && end <= this.#bytes.length;
  }

  /** Marks a live entry as replaced. */
  retire(at: number): void {
    const set = this.#flagsAt(at);
    this.#bytes[cursor.at - 1] = set & ~flags.live;
    this.deadCount++;
  }

  remove(at: number): void {
    if (!this.isLive(at)) this.deadCount--;
    const [starts, start, end] = [this.#starts, this.#startOf(at), this.#startOf(at + 1)];
    this.#bytes.copyWithin(start, end, this.#used);
    this.#used -= end - start;
    for (let later = at + 1; later < starts.length; later++) {
      starts[later - 1] = (starts[later] ?? 0) - (end - start);
    }
    starts.pop();
  }

  /** Moves the later entries to a new page, and returns the shortest bound between the two. */
  split(): { readonly page: Leaf; readonly bound: Bound } {
    const cut = this.#cut();
    const start = this.#startOf(cut);
    const stored = this.#bytes.slice(start - 1, this.#used);
    stored[0] = pageKinds.leaf;
    const page = new Leaf(stored);
    if (this.#insertedAt >= cut) page.#insertedAt = this.#insertedAt - cut;
    this.#starts = this.#starts.slice(0, cut);
    this.#used = start;
    this.deadCount -= page.deadCount;
    const [last, key] = [this.keyAt(cut - 1), page.keyAt(0)];
    if (last === key) {
      const { main, sub } = page.entryAt(0);
      return { page, bound: { key, main, sub } };
    }
    let common = 0;
    while (last.charCodeAt(common) === key.charCodeAt(common)) common++;
    return { page, bound: boundOf(key.slice(0, common + 1)) };
  }

  /** Appends the entries of the next page. */
  absorb(next: Leaf): void {
    const shift = this.#used - 1;
    if (shift + next.#used > this.#bytes.length) this.#moveTo(shift + next.#used + spareBytes);
    this.#bytes.set(next.#bytes.subarray(1, next.#used), this.#used);
    for (const start of next.#starts) this.#starts.push(start + shift);
    this.#used = shift + next.#used;
    this.deadCount += next.deadCount;
  }

  /**
   * The versions of one key leave full pages behind them. Keys written in order leave an eighth
   * free, or the first update in each page would split it.
   */
  #cut(): number {
    const [at, half] = [this.#insertedAt, this.length >> 1];
    const isSequence = at >= half ? this.#stride === 1 : this.#stride === 0;
    return isSequence ? Math.min(at + 1, this.length - 1 - (this.length >> 3)) : half;
  }

  #moveTo(capacity: number): void {
    const bytes = new Uint8Array(capacity);
    bytes.set(this.#bytes.subarray(0, this.#used));
    this.#bytes = bytes;
    this.#isShared = false;
  }

  #startOf(at: number): number {
    return at < this.#starts.length ? (this.#starts[at] ?? 0) : this.#used;
  }

  /** Leaves the cursor at the entry's revision. */
  #flagsAt(at: number): number {
    cursor.moveTo(this.#bytes, this.#startOf(at)).skipText();
    cursor.at += 2;
    return this.#bytes[cursor.at - 1] ?? 0;
  }

  #compareKey(at: number, key: string): number {
    const bytes = this.#bytes;
    let start = this.#starts[at] ?? 0;
    let length = bytes[start++] ?? 0;
    if (length >= 0x80) {
      length = cursor.moveTo(bytes, start - 1).number();
      start = cursor.at;
    }
    const common = Math.min(length, key.length);
    for (let index = 0; index < common; index++) {
      const difference = (bytes[start + index] ?? 0) - key.charCodeAt(index);
      if (difference !== 0) return difference;
    }
    return length - key.length;
  }

  #isBefore(at: number, place: Bound): boolean {
    const order = this.#compareKey(at, place.key);
    if (order !== 0 || place.main === top.main) return order < 0;
    this.#flagsAt(at);
    const main = cursor.number();
    return main === place.main ? cursor.number() > place.sub : main > place.main;
  }
}

const scratch = new Uint8Array(varintBytesMax);

/** The result is valid until the next call. */
export function encodeFields(entry: Entry, isLive: boolean): PageBytes {
  const { main, created } = entry;
  fields.at = 0;
  fields.putNumber(
    (isLive ? flags.live : 0) |
      (entry.isDeletion ? flags.deletion : 0) |
      (entry.isCreation ? flags.creation : 0) |
      (created === main ? flags.createdHere : 0) |
      (entry.blockMain > main ? flags.late : 0),
  );
  fields.putNumber(main);
  fields.putNumber(entry.sub);
  fields.putNumber(Math.abs(main - entry.blockMain));
  fields.putNumber(entry.blockSub);
  fields.putNumber(entry.bytes);
  fields.putNumber(entry.count);
  if (created !== main) fields.putNumber(created);
  return fields;
}

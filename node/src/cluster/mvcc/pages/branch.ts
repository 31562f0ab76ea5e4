/** An inner page: its children in order, each with its lower bound and a summary of its entries. */
import { assert, defined } from "@pyralog/chain/base";
import { PageBytes, varintBytesMax } from "./page-bytes.ts";
import { compareBound, Page, pageKinds, top, type Bound, type Summary } from "./page.ts";

/** The first child's bound is not used: it takes all that sorts before the second. */
export interface Child extends Bound, Summary {
  id: number;
}

const overheadBytes = 240;
/** A child's object, boxed numbers and string header; and about its stored numbers. */
const childMemoryBytes = 152;
const childStoredBytes = 16;
const childFields = 7;

const cursor = new PageBytes();

export function createChild({ key, main, sub }: Bound, page: Page): Child {
  const { live, dead, changed } = page.summary();
  return { key, main, sub, id: page.id, live, dead, changed };
}

export class Branch extends Page {
  /** Counts at past revisions. New versions do not change them, but moved children do. */
  pastCounts: Map<number, number> | undefined;
  readonly #children: Child[];
  #keyBytes = 0;

  static decode(stored: Uint8Array): Branch {
    const children: Child[] = [];
    for (cursor.moveTo(stored, 1); cursor.at < stored.length;) {
      const [key, main] = [cursor.text(), cursor.number()];
      children.push({
        key,
        main: main === 0 ? top.main : main,
        sub: cursor.number(),
        id: cursor.number(),
        live: cursor.number(),
        dead: cursor.number(),
        changed: cursor.number(),
      });
    }
    assert(cursor.at === stored.length, "a branch holds whole children");
    return new Branch(children);
  }

  constructor(children: Child[]) {
    super();
    this.#children = children;
    this.#measure();
  }

  get length(): number {
    return this.#children.length;
  }

  get storedBytes(): number {
    return this.#keyBytes + childStoredBytes * this.length;
  }

  get memoryBytes(): number {
    return overheadBytes + this.#keyBytes + childMemoryBytes * this.length;
  }

  encode(): Uint8Array {
    const bytesMax = 1 + this.#keyBytes + childFields * varintBytesMax * this.length;
    cursor.moveTo(bytesMax > scratch.length ? new Uint8Array(bytesMax) : scratch, 0);
    cursor.putNumber(pageKinds.branch);
    for (const { key, main, sub, id, live, dead, changed } of this.#children) {
      cursor.putText(key);
      cursor.putNumber(main === top.main ? 0 : main);
      cursor.putNumber(sub);
      cursor.putNumber(id);
      cursor.putNumber(live);
      cursor.putNumber(dead);
      cursor.putNumber(changed);
    }
    return cursor.bytes.slice(0, cursor.at);
  }

  childAt(at: number): Child {
    return defined(this.#children[at], "the branch has that child");
  }

  /** The index of the child whose range has the position. */
  search(position: Bound): number {
    const { key } = position;
    let low = 1;
    let high = this.#children.length;
    // By key alone first, with one comparison of strings in each round.
    while (low < high) {
      const middle = (low + high) >> 1;
      if (key < this.childAt(middle).key) high = middle;
      else low = middle + 1;
    }
    if (low === 1 || this.childAt(low - 1).key !== key) return low - 1;
    // A long history has many children.
    for ([low, high] = [1, low]; low < high;) {
      const middle = (low + high) >> 1;
      if (compareBound(this.childAt(middle), position) > 0) high = middle;
      else low = middle + 1;
    }
    return low - 1;
  }

  summary(): Summary {
    const sum = { live: 0, dead: 0, changed: 0 };
    for (const { live, dead, changed } of this.#children) {
      sum.live += live;
      sum.dead += dead;
      sum.changed = Math.max(sum.changed, changed);
    }
    return sum;
  }

  /** Replaces `count` children. The entries below the branch must stay the same. */
  replace({ at, count }: { at: number; count: number }, children: readonly Child[]): void {
    this.#children.splice(at, count, ...children);
    this.#measure();
  }

  /** Moves the later half of the children to a new page. */
  split(): { readonly page: Branch; readonly bound: Bound } {
    const page = new Branch(this.#children.splice(this.length >> 1));
    this.pastCounts = undefined;
    this.#measure();
    return { page, bound: page.childAt(0) };
  }

  /** Appends the children of the next page, whose range begins at the bound. */
  absorb(next: Branch, { key, main, sub }: Bound): void {
    const [first, ...rest] = next.#children;
    if (first !== undefined) this.#children.push({ ...first, key, main, sub }, ...rest);
    this.pastCounts = undefined;
    this.#measure();
  }

  #measure(): void {
    this.#keyBytes = 0;
    for (const { key } of this.#children) this.#keyBytes += key.length;
  }
}

const scratch = new Uint8Array(16 * 1024);

/**
 * A position in a B+ tree, with the pages from the root down to it, and the changes made there. It
 * is kept between operations, since the next one usually goes to the same leaf.
 */
import { assert, defined } from "@pyralog/chain/base";
import type { Place } from "../version-records.ts";
import { Branch, createChild } from "./branch.ts";
import { Leaf } from "./leaf.ts";
import type { PageStore } from "./page-store.ts";
import { boundOf, compareBound, top, type Bound, type Page, type Summary } from "./page.ts";

/** Pages with fewer entries or children do not split, however long their keys are. */
const splitLengthMin = { leaf: 2, branch: 4 } as const;
const first = boundOf("");

export class TreePath {
  root = 0;
  leaf: Leaf = new Leaf();
  /** An index in the leaf, possibly its length. */
  at = 0;
  /** The leaf's range; undefined at the tree's ends. */
  low: Bound | undefined;
  high: Bound | undefined;
  readonly #store: PageStore;
  /** Reused, since a new one would also box its revision. */
  readonly #position = { ...first };
  readonly #branches: Branch[] = [];
  readonly #indexes: number[] = [];
  /** The cache's evictions when the path was found; −1 once the tree's shape has changed. */
  #foundAt = -1;
  /** The key whose newest version `at` is known to point at. */
  #key: string | undefined;

  constructor(store: PageStore) {
    this.#store = store;
  }

  /** Moves to the first entry that does not sort before the position, within its leaf. */
  seek(key: string, place: Place): void {
    const { low, high } = this;
    const isValid = this.#foundAt === this.#store.cache.evictions;
    if (isValid && place === top && key === this.#key) return;
    const position = this.#position;
    position.key = key;
    position.main = place.main;
    position.sub = place.sub;
    const isHere =
      isValid &&
      (low === undefined || compareBound(low, position) <= 0) &&
      (high === undefined || compareBound(high, position) > 0);
    if (!isHere) this.#descend(position);
    this.at = this.leaf.search(position);
    this.#key = place === top ? key : undefined;
  }

  /** The lower bound of the next subtree that has dead entries. */
  nextDead(): Bound | undefined {
    for (let level = this.#branches.length - 1; level >= 0; level--) {
      const [branch, index] = this.#step(level);
      for (let at = index + 1; at < branch.length; at++) {
        if (branch.childAt(at).dead > 0) return branch.childAt(at);
      }
    }
    return undefined;
  }

  /** Call when a leaf was changed in another way. */
  forgetKey(): void {
    this.#key = undefined;
  }

  /**
   * Call at the key's newest entry, before adding one. A key that was removed and returns with an
   * older revision may sort after a bound that its former entries left. That bound then moves.
   */
  admit(key: string, { main, sub }: Place): void {
    const { high } = this;
    if (high === undefined || compareBound(high, { key, main, sub }) > 0) return;
    this.change({ live: 0, dead: 0, changed: 0 });
    Object.assign(high, boundOf(key));
    this.#foundAt = -1;
    this.seek(key, top);
  }

  /** Call when a change of the leaf alters the past. */
  forgetCounts(): void {
    for (const branch of this.#branches) branch.pastCounts = undefined;
  }

  /** Call before changing the leaf, with the live and other entries that the change adds. */
  change({ live, dead: added, changed }: Summary): void {
    const store = this.#store;
    const { deadCount } = this.leaf;
    const dead = Math.min(1, deadCount + added) - Math.min(1, deadCount);
    let page: Page = this.leaf;
    store.change(page);
    this.leaf.reserve(store.cache.pageBytes);
    for (let level = this.#branches.length - 1; level >= 0; level--) {
      const branch = defined(this.#branches[level], "the path has that level");
      store.change(branch);
      const child = branch.childAt(this.#indexes[level] ?? 0);
      child.id = page.id;
      child.live += live;
      child.dead += dead;
      if (changed > child.changed) child.changed = changed;
      page = branch;
    }
    this.root = page.id;
    this.#key = undefined;
  }

  /** Call after adding to the leaf. Splits the pages that are too large. */
  grown(): void {
    const store = this.#store;
    let page: Leaf | Branch = this.leaf;
    for (let level = this.#branches.length - 1; this.#isLarge(page); level--) {
      this.#foundAt = -1;
      const { page: next, bound } = page.split();
      store.resized(page);
      store.change(next);
      const second = createChild(bound, next);
      if (level < 0) {
        page = new Branch([createChild(first, page), second]);
        store.change(page);
        this.root = page.id;
      } else {
        const [parent, at] = this.#step(level);
        parent.replace({ at, count: 1 }, [createChild(parent.childAt(at), page), second]);
        this.#recount(level);
        page = parent;
      }
    }
    store.resized(page);
  }

  /** Call after removing from the leaf. Drops empty pages, and merges small ones. */
  shrunk(): void {
    const store = this.#store;
    let page: Page = this.leaf;
    for (let level = this.#branches.length - 1; level >= 0; level--) {
      store.resized(page);
      const [parent, at] = this.#step(level);
      if (page.length === 0) {
        store.free(page);
        parent.replace({ at, count: 1 }, []);
      } else if (4 * page.storedBytes > store.cache.pageBytes) return;
      else if (!this.#merge(parent, at - 1) && !this.#merge(parent, at)) return;
      this.#foundAt = -1;
      this.#recount(level);
      page = parent;
    }
    store.resized(page);
    while (page.length === 0 || (page instanceof Branch && page.length === 1)) {
      this.#foundAt = -1;
      store.free(page);
      this.root = page instanceof Branch && page.length === 1 ? page.childAt(0).id : 0;
      if (this.root === 0) return;
      page = store.get(this.root);
    }
  }

  /** A split or merge below that level changes the number of leaves with dead entries. */
  #recount(level: number): void {
    if (level === 0) return;
    const [parent, index] = this.#step(level - 1);
    const added = this.#step(level)[0].summary().dead - parent.childAt(index).dead;
    for (let above = 0; above < level; above++) {
      const [branch, at] = this.#step(above);
      branch.childAt(at).dead += added;
    }
  }

  #isLarge(page: Page): boolean {
    if (page.storedBytes <= this.#store.cache.pageBytes) return false;
    return page.length >= splitLengthMin[page instanceof Leaf ? "leaf" : "branch"];
  }

  /** Merges a child with the next one, if both exist and leave room in one page. */
  #merge(parent: Branch, at: number): boolean {
    if (at < 0 || at + 1 >= parent.length) return false;
    const store = this.#store;
    const [left, right] = [parent.childAt(at), parent.childAt(at + 1)];
    const [page, next] = [store.get(left.id), store.get(right.id)];
    if (4 * (page.storedBytes + next.storedBytes) > 3 * store.cache.pageBytes) return false;
    store.change(page);
    store.free(next);
    if (page instanceof Branch && next instanceof Branch) page.absorb(next, right);
    else {
      assert(page instanceof Leaf && next instanceof Leaf, "all leaves have the same depth");
      page.reserve(store.cache.pageBytes);
      page.absorb(next);
    }
    store.resized(page);
    parent.replace({ at, count: 2 }, [createChild(left, page)]);
    return true;
  }

  #step(level: number): readonly [Branch, number] {
    return [defined(this.#branches[level], "the path has that level"), this.#indexes[level] ?? 0];
  }

  #descend(position: Bound): void {
    const store = this.#store;
    this.#foundAt = -1;
    store.cache.trim();
    this.low = undefined;
    this.high = undefined;
    let page = store.get(this.root);
    let depth = 0;
    for (; page instanceof Branch; depth++) {
      const at = page.search(position);
      const child = page.childAt(at);
      if (at > 0) this.low = child;
      if (at + 1 < page.length) this.high = page.childAt(at + 1);
      this.#branches[depth] = page;
      this.#indexes[depth] = at;
      page = store.get(child.id);
    }
    assert(page instanceof Leaf, "a page is a branch or a leaf");
    if (this.#branches.length > depth) this.#branches.length = depth;
    this.leaf = page;
    this.#foundAt = store.cache.evictions;
  }
}

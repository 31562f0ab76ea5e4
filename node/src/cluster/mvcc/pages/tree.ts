/**
 * A B+ tree with one entry per version, sorted by key and then newest first, so that a long history
 * spans pages like anything else. No result refers to a page: any may be evicted between calls.
 *
 * A key's newest entry is in the leaf where a search for the key ends. That holds because a key's
 * entries are added newest last and removed oldest first.
 */
import { assert, finish, type Work } from "@pyralog/chain/base";
import type { KeyRange } from "../key-range.ts";
import type { Place } from "../version-records.ts";
import { Branch } from "./branch.ts";
import { countRange } from "./count-range.ts";
import { HotKey } from "./hot-key.ts";
import { KeyHints } from "./key-hints.ts";
import { Leaf, type Entry, type Keyed } from "./leaf.ts";
import type { PageStore } from "./page-store.ts";
import { boundOf, top } from "./page.ts";
import { TreePath } from "./tree-path.ts";

/** Hot keys take about a twelfth of the cache's size, and `settle` a few milliseconds. */
const hotKeys = { min: 2, max: 2048, cacheBytesEach: 32 * 1024 } as const;

export class Tree {
  /** Counts changes, so that a reader can tell whether an entry it holds is current. */
  changes = 0;
  readonly #store: PageStore;
  readonly #hints: KeyHints;
  /** Each is live, and has a replaced entry in the tree, so the branches' summaries are right. */
  readonly #hot = new Map<string, HotKey>();
  readonly #hotMax: number;
  #path: TreePath;

  constructor(store: PageStore) {
    this.#store = store;
    this.#hints = new KeyHints(store);
    const share = Math.floor(store.cache.bytesMax / hotKeys.cacheBytesEach);
    this.#hotMax = Math.max(hotKeys.min, Math.min(hotKeys.max, share));
    this.#path = new TreePath(store);
  }

  get root(): number {
    return this.#path.root;
  }

  open(root: number): void {
    this.#path = new TreePath(this.#store);
    this.#path.root = root;
  }

  /** Call before pages are saved: adds to the leaves what hot keys hold back. */
  settle(): void {
    for (const key of this.#hot.keys()) this.#cool(key);
  }

  newest(key: string): Entry | undefined {
    const hot = this.#hotOf(key);
    if (hot !== undefined) return hot.newest;
    const hinted = this.#hints.find(key);
    if (hinted !== undefined) return hinted.entryAt(this.#hints.at);
    this.#path.seek(key, top);
    const entry = this.#entryOf(key);
    if (entry?.isLive === true) this.#hints.remember(key, this.#path);
    return entry;
  }

  /** As `newest`, for a read that neither a write nor the next key follows. */
  lookUp(key: string): Entry | undefined {
    const hot = this.#hotOf(key);
    if (hot !== undefined) return hot.newest;
    const hinted = this.#hints.find(key);
    if (hinted !== undefined) return hinted.entryAt(this.#hints.at);
    const [store, position] = [this.#store, boundOf(key)];
    store.cache.trim();
    let leaf = store.glance(this.root);
    while (leaf instanceof Branch) leaf = store.glance(leaf.childAt(leaf.search(position)).id);
    assert(leaf instanceof Leaf, "a page is a branch or a leaf");
    const at = leaf.search(position);
    if (!leaf.hasKey(at, key)) return undefined;
    if (leaf.id !== 0 && leaf.isLive(at)) this.#hints.remember(key, { leaf, at });
    return leaf.entryAt(at);
  }

  /** The key's newest entry at or before the place. */
  until(key: string, place: Place): Entry | undefined {
    this.#flush(this.#hotOf(key));
    this.#seekForward(key, place);
    return this.#entryOf(key);
  }

  /** The key's oldest entry after the place. */
  after(key: string, place: Place): Entry | undefined {
    this.#flush(this.#hotOf(key));
    const at = this.#seekBackward(key, place);
    const { leaf } = this.#path;
    return at >= 0 && leaf.hasKey(at, key) ? leaf.entryAt(at) : undefined;
  }

  /** Up to `max` first keys of the range, with their newest entries; none only if it is empty. */
  first({ from, to }: KeyRange, max: number): readonly Keyed[] {
    this.#seekForward(from, top);
    const { leaf } = this.#path;
    const found: Keyed[] = [];
    for (let { at } = this.#path; at < leaf.length && found.length < max;) {
      const key = leaf.keyAt(at);
      if (key >= to) break;
      found.push({ key, entry: this.#hotOf(key)?.newest ?? leaf.entryAt(at) });
      for (at++; at < leaf.length && !leaf.isLive(at) && leaf.hasKey(at, key);) at++;
    }
    return found;
  }

  /** Like `first`, in descending order from the end. */
  last({ from, to }: KeyRange, max: number): readonly string[] {
    let at = this.#seekBackward(to, top);
    const { leaf } = this.#path;
    const found: string[] = [];
    while (at >= 0 && found.length < max) {
      const key = leaf.keyAt(at);
      if (key < from) break;
      found.push(key);
      while (at >= 0 && leaf.hasKey(at, key)) at--;
    }
    return found;
  }

  /** The first key from this one on that has an entry which is not live. */
  firstDead(from: string): string | undefined {
    const path = this.#path;
    for (path.seek(from, top); ;) {
      const { leaf } = path;
      const end = leaf.deadCount === 0 ? 0 : leaf.length;
      for (let { at } = path; at < end; at++) if (!leaf.isLive(at)) return leaf.keyAt(at);
      const next = path.nextDead();
      if (next === undefined) return undefined;
      path.seek(next.key, next);
    }
  }

  /** The number of live entries. */
  count(range: KeyRange): number {
    return finish(this.countAt(range, top.main));
  }

  /** How many keys existed at the revision. The tree may change between steps. */
  countAt(range: KeyRange, revision: number): Work<number> {
    return countRange({ store: this.#store, root: () => this.root }, { range, revision });
  }

  /** Adds the key's newest entry; the one before it stops being live. */
  push(key: string, entry: Entry): void {
    this.changes++;
    const isUpdate = entry.isLive && !entry.isCreation;
    if (isUpdate && this.#pushUpdate(key, entry)) return;
    this.#cool(key);
    const path = this.#path;
    path.seek(key, top);
    if (path.high?.key === key) path.admit(key, entry);
    const { leaf, at } = path;
    const retires = leaf.isLiveKey(at, key);
    const live = (entry.isLive ? 1 : 0) - (retires ? 1 : 0);
    path.change({ live, dead: 1 - live, changed: isUpdate ? 0 : entry.main });
    if (entry.blockMain > entry.main) path.forgetCounts();
    if (retires) leaf.retire(at);
    leaf.insert(at, { key, entry });
    if (isUpdate) this.#hints.remember(key, path);
    path.grown();
  }

  /** Adds an entry that is not live at its place. `newest` is not to be used for its key. */
  insert(key: string, entry: Entry): void {
    this.#cool(key);
    const path = this.#path;
    path.seek(key, entry);
    path.change({ live: 0, dead: 1, changed: 0 });
    path.leaf.insert(path.at, { key, entry });
    path.grown();
    this.changes++;
  }

  /** Overwrites the entry at the same place, which must be as live as the new one. */
  replace(key: string, entry: Entry): void {
    const path = this.#find(key, entry);
    path.change({ live: 0, dead: 0, changed: 0 });
    path.leaf.remove(path.at);
    path.leaf.insert(path.at, { key, entry });
    path.grown();
    this.changes++;
  }

  remove(key: string, place: Place): void {
    const path = this.#find(key, place);
    const live = path.leaf.isLive(path.at) ? -1 : 0;
    path.change({ live, dead: -1 - live, changed: 0 });
    path.forgetCounts();
    path.leaf.remove(path.at);
    path.shrunk();
    this.changes++;
  }

  /** An update in a leaf that is already changed and has dead entries changes no branch. */
  #pushHinted(key: string, entry: Entry): boolean {
    const leaf = this.#hints.find(key);
    if (leaf === undefined || !leaf.isDirty || leaf.deadCount === 0) return false;
    if (!leaf.hasRoom(key, this.#store.cache.pageBytes)) return false;
    leaf.retire(this.#hints.at);
    leaf.insert(this.#hints.at, { key, entry });
    this.#store.resized(leaf);
    this.#path.forgetKey();
    const bytesMax = this.#store.cache.pageBytes - (this.#store.cache.pageBytes >> 3);
    if (this.#hot.size < this.#hotMax && HotKey.fits(key, bytesMax)) {
      this.#hot.set(key, new HotKey({ key, entry, bytesMax }));
    }
    return true;
  }

  #hotOf(key: string): HotKey | undefined {
    return this.#hot.size === 0 ? undefined : this.#hot.get(key);
  }

  /** Returns false if the update has to go through the branches. */
  #pushUpdate(key: string, entry: Entry): boolean {
    const hot = this.#hotOf(key);
    if (hot === undefined) return this.#pushHinted(key, entry);
    if (hot.isFull) this.#flush(hot);
    hot.push(entry);
    return true;
  }

  #flush(hot: HotKey | undefined): void {
    if (hot === undefined || hot.count === 0) return;
    const { key, newest: entry } = hot;
    const path = this.#path;
    path.seek(key, top);
    const { leaf, at } = path;
    assert(leaf.isLiveKey(at, key), "a hot key exists");
    path.change({ live: 0, dead: hot.count, changed: 0 });
    leaf.retire(at);
    if (hot.count > 1) leaf.insertReplaced(at, hot.replaced);
    leaf.insert(at, { key, entry });
    hot.clear();
    path.grown();
  }

  /** Call before any change of the key but an update. */
  #cool(key: string): void {
    if (this.#hot.size === 0) return;
    this.#flush(this.#hot.get(key));
    this.#hot.delete(key);
  }

  #find(key: string, place: Place): TreePath {
    this.#cool(key);
    const found = this.until(key, place);
    assert(found?.main === place.main && found.sub === place.sub, "the tree has the entry");
    return this.#path;
  }

  #entryOf(key: string): Entry | undefined {
    const { leaf, at } = this.#path;
    return leaf.hasKey(at, key) ? leaf.entryAt(at) : undefined;
  }

  /** As `seek`, but goes on to the next leaf from the end of one. */
  #seekForward(key: string, place: Place): void {
    const path = this.#path;
    path.seek(key, place);
    const { high } = path;
    if (path.at === path.leaf.length && high !== undefined) path.seek(high.key, high);
  }

  /** Moves to the leaf of the last entry before the position. Returns its index, or −1. */
  #seekBackward(key: string, place: Place): number {
    const path = this.#path;
    path.seek(key, place);
    const { low } = path;
    if (path.at === 0 && low !== undefined) {
      // No entry lies between a bound and the position half a sub-revision newer.
      path.seek(low.key, { main: low.main, sub: low.sub + 0.5 });
    }
    return path.at - 1;
  }
}

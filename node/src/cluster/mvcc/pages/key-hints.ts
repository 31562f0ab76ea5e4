/**
 * Remembers where recently used keys were, so that a hot key needs no search from the root. A hint
 * is checked before use: a live entry in a current leaf is its key's newest, however it was found.
 */
import { Leaf } from "./leaf.ts";
import type { PageStore } from "./page-store.ts";
import { boundOf } from "./page.ts";

const slotCount = 16_384;
/** A slot holds the key's hash, its leaf's id and its index there. */
const slotLength = 3;

export class KeyHints {
  /** After a successful `find`: the index of the key's live entry. */
  at = 0;
  readonly #store: PageStore;
  #slots = new Float64Array(0);
  #key = "";
  #hash = 0;

  constructor(store: PageStore) {
    this.#store = store;
  }

  find(key: string): Leaf | undefined {
    const slots = this.#slots;
    if (slots.length === 0) return undefined;
    const slot = this.#slotOf(key);
    const leaf = slots[slot] === this.#hash ? this.#store.peek(slots[slot + 1] ?? 0) : undefined;
    if (!(leaf instanceof Leaf)) return undefined;
    this.at = slots[slot + 2] ?? 0;
    if (leaf.isLiveKey(this.at, key)) return leaf;
    this.at = leaf.search(boundOf(key));
    slots[slot + 2] = this.at;
    return leaf.isLiveKey(this.at, key) ? leaf : undefined;
  }

  remember(key: string, { leaf, at }: { readonly leaf: Leaf; readonly at: number }): void {
    if (this.#slots.length === 0) this.#slots = new Float64Array(slotCount * slotLength);
    const slot = this.#slotOf(key);
    this.#slots[slot] = this.#hash;
    this.#slots[slot + 1] = leaf.id;
    this.#slots[slot + 2] = at;
  }

  /** FNV-1a, with its high bits folded in. Crafted collisions cost only a search. */
  #slotOf(key: string): number {
    if (key !== this.#key) {
      let hash = 0x81_1c_9d_c5 | 0;
      for (let at = 0; at < key.length; at++)
        hash = Math.imul(hash ^ key.charCodeAt(at), 0x1_00_01_93);
      this.#hash = (hash ^ (hash >>> 15)) & 0x3fff_ffff;
      this.#key = key;
    }
    // Of two slots, a key takes the one that has it, else a free one, else the first.
    const slot = slotLength * (this.#hash & (slotCount - 1));
    const other = slotLength * ((this.#hash >>> 15) & (slotCount - 1));
    const slots = this.#slots;
    if (slots[slot] === this.#hash) return slot;
    return slots[other] === this.#hash || (slots[slot] !== 0 && slots[other] === 0) ? other : slot;
  }
}

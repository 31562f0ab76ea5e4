const additionsPerCopy = 512;

/**
 * A map for entries that soon leave again, in the order of their arrival.
 *
 * Once a Map's table is in V8's old generation, so are all that replace it as it grows and shrinks.
 * The discarded ones still point to their entries until a full collection, so every entry outlives
 * the young generation. Copying the map now and then keeps its tables young.
 */
export class InFlight<Key, Value> {
  #map = new Map<Key, Value>();
  #additions = 0;

  get size(): number {
    return this.#map.size;
  }

  get(key: Key): Value | undefined {
    return this.#map.get(key);
  }

  has(key: Key): boolean {
    return this.#map.has(key);
  }

  /** Must not be called during an iteration. */
  set(key: Key, value: Value): void {
    if (++this.#additions > additionsPerCopy + 4 * this.#map.size) {
      this.#map = new Map(this.#map);
      this.#additions = 0;
    }
    this.#map.set(key, value);
  }

  delete(key: Key): boolean {
    return this.#map.delete(key);
  }

  keys(): Iterable<Key> {
    return this.#map.keys();
  }

  values(): IterableIterator<Value> {
    return this.#map.values();
  }

  entries(): Iterable<readonly [Key, Value]> {
    return this.#map;
  }
}

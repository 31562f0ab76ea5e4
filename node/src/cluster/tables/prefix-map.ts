const nothing: readonly never[] = [];

/** Finds the items whose prefix a key has, with one lookup for each length of prefix. */
export class PrefixMap<Item extends { readonly prefix: string }> {
  readonly #items: ReadonlyMap<string, readonly Item[]>;
  readonly #lengths: readonly number[];

  constructor(items: readonly Item[]) {
    this.#items = Map.groupBy(items, ({ prefix }) => prefix);
    const lengths = new Set(items.map(({ prefix }) => prefix.length));
    this.#lengths = [...lengths].toSorted((one, other) => one - other);
  }

  get isEmpty(): boolean {
    return this.#lengths.length === 0;
  }

  /** Shorter prefixes come first. */
  holding(key: string): readonly Item[] {
    let found: readonly Item[] = nothing;
    for (const length of this.#lengths) {
      if (length > key.length) break;
      const items = this.#items.get(key.slice(0, length));
      if (items !== undefined) found = found.length === 0 ? items : [...found, ...items];
    }
    return found;
  }
}

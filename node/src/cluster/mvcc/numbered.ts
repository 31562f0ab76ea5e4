import { defined } from "@pyralog/chain/base";

/** Objects by small numbers, for typed arrays to name them. A number that is free is used again. */
export class Numbered<Item extends { readonly number: number }> {
  readonly #items: (Item | undefined)[] = [];
  readonly #free: number[] = [];

  add(create: (number: number) => Item): Item {
    const item = create(this.#free.pop() ?? this.#items.length);
    this.#items[item.number] = item;
    return item;
  }

  get(number: number): Item {
    return defined(this.#items[number], "what a row names is kept");
  }

  remove({ number }: Item): void {
    this.#items[number] = undefined;
    this.#free.push(number);
  }

  /** @yields each item once that stays meanwhile; others may come and go between two steps */
  *all(): Generator<Item, undefined> {
    for (const item of this.#items) if (item !== undefined) yield item;
  }
}

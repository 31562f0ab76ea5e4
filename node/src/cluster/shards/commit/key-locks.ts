/**
 * Key locks of transactions across clusters or shards. A range lock also covers keys that do not
 * exist. A key with several holders is unlocked when the last one releases it.
 */
import { InFlight } from "@pyralog/chain/base";
import { isInside, isSingle, SortedEntries, type KeyRange } from "#cluster/mvcc";

interface HeldKey {
  readonly key: string;
  holders: number;
}

export class KeyLocks {
  readonly #keys = new SortedEntries<HeldKey>();
  /** Locked ranges of more than one key. */
  #ranges: readonly KeyRange[] = [];
  readonly #byHolder = new InFlight<bigint | number, readonly KeyRange[]>();

  get isEmpty(): boolean {
    return this.#byHolder.size === 0;
  }

  touches(range: KeyRange): boolean {
    if (this.isEmpty) return false;
    if (isSingle(range)) return this.has(range.from);
    const [first] = this.#keys.within(range);
    return first !== undefined || this.#ranges.some((held) => isOverlapping(held, range));
  }

  has(key: string): boolean {
    if (this.isEmpty) return false;
    return this.#keys.find(key) !== undefined || this.#ranges.some((held) => isInside(held, key));
  }

  /** The holder must not hold any lock yet. */
  hold(holder: bigint | number, ranges: readonly KeyRange[]): void {
    this.#byHolder.set(holder, ranges);
    for (const range of ranges) {
      if (!isSingle(range)) this.#ranges = [...this.#ranges, range];
      else this.#holdKey(range.from);
    }
  }

  free(holder: bigint | number): void {
    for (const range of this.#byHolder.get(holder) ?? []) {
      if (isSingle(range)) this.#freeKey(range.from);
      else this.#ranges = this.#ranges.toSpliced(this.#ranges.indexOf(range), 1);
    }
    this.#byHolder.delete(holder);
  }

  #holdKey(key: string): void {
    const held = this.#keys.find(key);
    if (held === undefined) this.#keys.insert({ key, holders: 1 });
    else held.holders++;
  }

  #freeKey(key: string): void {
    const held = this.#keys.find(key);
    if (held === undefined) return;
    held.holders--;
    if (held.holders === 0) this.#keys.remove(key);
  }
}

export function isOverlapping(one: KeyRange, other: KeyRange): boolean {
  return one.from < other.to && other.from < one.to;
}

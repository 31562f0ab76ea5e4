/**
 * Conditions compare the column `key`, which is text, while the store orders bytes. The two differ
 * for keys that are not UTF-8, whose text has `\xFF` for each byte that is not plain ASCII. Ranges
 * of text are, like keys, Latin-1 strings of its UTF-8 bytes, which is also DuckDB's order.
 */
import { endless, type KeyRange } from "#cluster/mvcc";
import { rangeOfPrefix } from "#cluster/replicas";

export const everything: KeyRange = { from: "", to: endless };

export function bytesOfText(text: string): string {
  return Buffer.from(text).toString("latin1");
}

export function intersection(one: KeyRange, other: KeyRange): KeyRange {
  return {
    from: one.from > other.from ? one.from : other.from,
    to: one.to < other.to ? one.to : other.to,
  };
}

export function isEmpty({ from, to }: KeyRange): boolean {
  return from >= to;
}

/** Sorted, disjoint and not empty. */
export function merged(ranges: readonly KeyRange[]): readonly KeyRange[] {
  const result: KeyRange[] = [];
  const sorted = ranges.filter((one) => !isEmpty(one)).toSorted((a, b) => order(a.from, b.from));
  for (const range of sorted) {
    const last = result.at(-1);
    if (last === undefined || last.to < range.from) result.push(range);
    else if (last.to < range.to) result[result.length - 1] = { from: last.from, to: range.to };
  }
  return result;
}

export function clipped(ranges: readonly KeyRange[], bounds: KeyRange): readonly KeyRange[] {
  return merged(ranges.map((range) => intersection(range, bounds)));
}

/** The ranges must be sorted. */
export function hullOf(ranges: readonly KeyRange[]): KeyRange {
  return { from: ranges[0]?.from ?? "", to: ranges.at(-1)?.to ?? "" };
}

export function order(one: string, other: string): number {
  return one < other ? -1 : Number(one > other);
}

/**
 * Ranges with every key whose text is in the range. An escaped key is a plain stem, then `\x`. It
 * compares with a bound as its bytes do unless the bound begins with that stem, so only the stems
 * of the two bounds can add keys.
 */
export function keysOfText(range: KeyRange): readonly KeyRange[] {
  const ranges = [range];
  for (const bound of [range.from, range.to]) {
    const plain = /^[ -[\]-~]*/.exec(bound)?.[0] ?? "";
    for (let length = 0; length <= plain.length; length++) {
      const stem = plain.slice(0, length);
      if (isEmpty(intersection(range, { from: `${stem}\\x`, to: `${stem}\\y` }))) continue;
      ranges.push(
        { from: `${stem}\0`, to: `${stem} ` },
        { from: `${stem}\\`, to: `${stem}]` },
        { from: `${stem}\u007F`, to: rangeOfPrefix(stem).to },
      );
    }
  }
  return ranges;
}

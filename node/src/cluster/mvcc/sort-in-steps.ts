import { defined, type Work } from "@pyralog/chain/base";

const comparisonsPerStep = 256;

/**
 * A stable merge sort: the built-in one cannot pause.
 * @yields every few hundred comparisons
 */
export function* sortInSteps<Item>(
  items: readonly Item[],
  compare: (one: Item, other: Item) => number,
): Work<Item[]> {
  let [from, into] = [[...items], [...items]];
  const itemAt = (at: number): Item => defined(from[at], "a merge stays within its runs");
  for (let width = 1; width < items.length; width *= 2) {
    let [left, middle, right, end] = [0, 0, 0, 0];
    for (let at = 0; at < items.length; at++) {
      if (at === end) {
        left = at;
        middle = Math.min(at + width, items.length);
        right = middle;
        end = Math.min(middle + width, items.length);
      }
      const isLeft = right === end || (left < middle && compare(itemAt(left), itemAt(right)) <= 0);
      into[at] = itemAt(isLeft ? left++ : right++);
      if ((at + 1) % comparisonsPerStep === 0) yield;
    }
    [from, into] = [into, from];
  }
  return from;
}

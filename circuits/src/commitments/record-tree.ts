/**
 * A binary Poseidon tree over a known number of leaves. A node without a right sibling is paired
 * with 0. Nodes have positions, level by level from the leaves up, so a file can hold the tree.
 */
import { assert, defined } from "@pyralog/chain/base";
import type { PairHash } from "#notes";

export interface PlacedNode {
  readonly position: number;
  readonly node: bigint;
}

interface Level {
  readonly start: number;
  readonly width: number;
}

/** @yields every node once and the top one last, in memory that grows with the depth alone */
export function* hashTree(
  leaves: Iterable<bigint>,
  { count, hash }: { readonly count: number; readonly hash: PairHash },
): Generator<PlacedNode> {
  const levels = levelsOf(count);
  const lefts: bigint[] = [];
  let index = 0;
  for (const leaf of leaves) {
    let [node, at] = [leaf, index++];
    for (const [height, { start, width }] of levels.entries()) {
      yield { position: start + at, node };
      const isLeft = at % 2 === 0;
      if (isLeft) lefts[height] = node;
      if (width === 1 || (isLeft && at + 1 < width)) break;
      node = hash(defined(lefts[height], "the left node came first"), isLeft ? 0n : node);
      at = at >>> 1;
    }
  }
  assert(index === count, "there are as many leaves as announced");
}

/** The positions of a leaf's siblings, from the leaf up; `undefined` stands for a sibling of 0. */
export function siblingsOf(leaf: {
  readonly index: number;
  readonly count: number;
}): readonly (number | undefined)[] {
  let at = leaf.index;
  return levelsOf(leaf.count)
    .slice(0, -1)
    .map(({ start, width }) => {
      const sibling = at % 2 === 0 ? at + 1 : at - 1;
      at = at >>> 1;
      return sibling < width ? start + sibling : undefined;
    });
}

function levelsOf(count: number): readonly Level[] {
  let level = { start: 0, width: count };
  const levels = [level];
  while (level.width > 1) {
    level = { start: level.start + level.width, width: (level.width + 1) >>> 1 };
    levels.push(level);
  }
  return levels;
}

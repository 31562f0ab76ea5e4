/**
 * Proofs for an append-only log, by RFC 9162, section 2.1. The tree is that of `rfc6962.ts`. Sizes
 * are safe integers, so the RFC's shifts are divisions here.
 */
import { defined, emptyBytes, equalBytes } from "#base";
import { sha256 } from "#crypto";
import { merkleInnerHash } from "./rfc6962.ts";

export interface TreeHead {
  readonly size: number;
  readonly root: Uint8Array;
}

/** The hash of the complete subtree of the 2^level leaves from `index * 2^level` on. */
export type SubtreeHash = (level: number, index: number) => Uint8Array;

/** The roots of a tree's complete subtrees, largest first: all that appending needs. */
export class MerkleFrontier {
  size: number;
  readonly peaks: Uint8Array[];

  constructor({ size, peaks }: { size: number; peaks: readonly Uint8Array[] } = noLeaves) {
    this.size = size;
    this.peaks = [...peaks];
  }

  get root(): Uint8Array {
    if (this.size === 0) return sha256(emptyBytes);
    return this.peaks.reduceRight((right, left) => merkleInnerHash(left, right));
  }

  /** `completed` hears of each inner node that the leaf completes. */
  append(
    leafHash: Uint8Array,
    completed?: (node: { level: number; index: number; hash: Uint8Array }) => void,
  ): void {
    let hash = leafHash;
    for (let index = this.size++, level = 1; index % 2 === 1; level++) {
      hash = merkleInnerHash(defined(this.peaks.pop(), "each set bit has a peak"), hash);
      index = half(index);
      completed?.({ level, index, hash });
    }
    this.peaks.push(hash);
  }
}

const noLeaves = { size: 0, peaks: [] };

export function treeRoot(size: number, hashOf: SubtreeHash): Uint8Array {
  return size === 0 ? sha256(emptyBytes) : rangeHash([0, size], hashOf);
}

/** Section 2.1.3.1. The index must be below the size. */
export function inclusionPath(
  { index, size }: { readonly index: number; readonly size: number },
  hashOf: SubtreeHash,
): readonly Uint8Array[] {
  const path: Uint8Array[] = [];
  for (let [start, end] = [0, size]; end - start > 1;) {
    const middle = start + split(end - start);
    path.push(rangeHash(index < middle ? [middle, end] : [start, middle], hashOf));
    if (index < middle) end = middle;
    else start = middle;
  }
  return path.toReversed();
}

/** Section 2.1.4.1. `from` must not exceed `to`. Empty if it is zero or equal to `to`. */
export function consistencyPath(
  { from, to }: { readonly from: number; readonly to: number },
  hashOf: SubtreeHash,
): readonly Uint8Array[] {
  if (from === 0) return [];
  const path: Uint8Array[] = [];
  let [start, end] = [0, to];
  while (from < end) {
    const middle = start + split(end - start);
    path.push(rangeHash(from <= middle ? [middle, end] : [start, middle], hashOf));
    if (from <= middle) end = middle;
    else start = middle;
  }
  if (start > 0) path.push(rangeHash([start, end], hashOf));
  return path.toReversed();
}

/** Section 2.1.3.2. */
export function verifyInclusion(claim: {
  readonly head: TreeHead;
  readonly index: number;
  readonly leafHash: Uint8Array;
  readonly path: readonly Uint8Array[];
}): boolean {
  const { head, index, leafHash, path } = claim;
  if (!isWellFormed([index, head.size], [leafHash, ...path]) || index >= head.size) return false;
  const roots = climb({ index, last: head.size - 1, hash: leafHash }, path);
  return roots !== undefined && equalBytes(roots.whole, head.root);
}

/** Section 2.1.4.2. Every tree extends the empty one and itself, with an empty path. */
export function verifyConsistency(claim: {
  readonly from: TreeHead;
  readonly to: TreeHead;
  readonly path: readonly Uint8Array[];
}): boolean {
  const { from, to, path } = claim;
  if (!isWellFormed([from.size, to.size], [from.root, to.root, ...path])) return false;
  if (from.size === 0 && !equalBytes(from.root, sha256(emptyBytes))) return false;
  if (from.size === to.size) return path.length === 0 && equalBytes(from.root, to.root);
  if (from.size === 0) return path.length === 0;
  return from.size < to.size && isExtension(claim);
}

function isExtension({ from, to, path }: Parameters<typeof verifyConsistency>[0]): boolean {
  let [index, last] = [from.size - 1, to.size - 1];
  while (index % 2 === 1) [index, last] = [half(index), half(last)];
  // The path leaves out an old tree that is one complete subtree.
  const [hash, ...rest] = index === 0 ? [from.root, ...path] : path;
  const roots = hash && climb({ index, last, hash }, rest);
  if (roots === undefined) return false;
  return equalBytes(roots.left, from.root) && equalBytes(roots.whole, to.root);
}

/** `left` is the root of the leaves up to the node's end. Undefined for a wrong length. */
function climb(
  node: { readonly index: number; readonly last: number; readonly hash: Uint8Array },
  path: readonly Uint8Array[],
): { readonly left: Uint8Array; readonly whole: Uint8Array } | undefined {
  let [left, whole, used] = [node.hash, node.hash, 0];
  for (let { index, last } = node; last > 0; [index, last] = [half(index), half(last)]) {
    if (index % 2 === 0 && index === last) continue;
    const sibling = path[used++];
    if (sibling === undefined) return undefined;
    if (index % 2 === 0) whole = merkleInnerHash(whole, sibling);
    else [left, whole] = [merkleInnerHash(sibling, left), merkleInnerHash(sibling, whole)];
  }
  return used === path.length ? { left, whole } : undefined;
}

function rangeHash([start, end]: readonly [number, number], hashOf: SubtreeHash): Uint8Array {
  let [level, width] = [0, 1];
  while (2 * width <= end - start) [level, width] = [level + 1, 2 * width];
  const first = hashOf(level, start / width);
  if (start + width === end) return first;
  return merkleInnerHash(first, rangeHash([start + width, end], hashOf));
}

/** The largest power of two below the count. */
function split(count: number): number {
  let width = 1;
  while (2 * width < count) width *= 2;
  return width;
}

function half(count: number): number {
  return (count - (count % 2)) / 2;
}

function isWellFormed(counts: readonly number[], hashes: readonly Uint8Array[]): boolean {
  const areCounts = counts.every((count) => Number.isSafeInteger(count) && count >= 0);
  return areCounts && hashes.every((hash) => hash.length === 32);
}

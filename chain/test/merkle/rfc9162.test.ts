import assert from "node:assert/strict";
import fc from "fast-check";
import { describe, it } from "mocha";
import { bytesFromText, defined } from "@pyralog/chain/base";
import {
  consistencyPath,
  inclusionPath,
  MerkleFrontier,
  merkleLeafHash,
  merkleProofs,
  merkleRoot,
  treeRoot,
  verifyConsistency,
  verifyInclusion,
  type SubtreeHash,
} from "@pyralog/chain/merkle";

const leaves = Array.from({ length: 35 }, (_, at) => bytesFromText(`leaf ${at}`));
const hashOf: SubtreeHash = (level, index) =>
  merkleRoot(leaves.slice(index * 2 ** level, (index + 1) * 2 ** level));
const headOf = (size: number) => ({ size, root: merkleRoot(leaves.slice(0, size)) });
const pairs = fc
  .tuple(fc.nat(leaves.length - 1), fc.nat(leaves.length - 1))
  .map(([one, other]) => [Math.min(one, other), Math.max(one, other) + 1] as const);

function* damaged(path: readonly Uint8Array[]) {
  yield [...path, new Uint8Array(32)];
  for (const [at, hash] of path.entries()) {
    yield path.toSpliced(at, 1);
    yield path.with(at, hash.with(0, defined(hash[0], "a hash") ^ 1));
    yield path.with(at, hash.subarray(1));
  }
}

describe("the tree of a log", () => {
  it("has the roots of RFC 6962 at every size", () => {
    const frontier = new MerkleFrontier();
    for (const [size, leaf] of leaves.entries()) {
      assert.deepEqual(frontier.root, headOf(size).root);
      assert.deepEqual(treeRoot(size, hashOf), frontier.root);
      frontier.append(merkleLeafHash(leaf), ({ level, index, hash }) =>
        assert.deepEqual(hash, hashOf(level, index)),
      );
    }
  });

  it("proves a leaf at its index, and with no other path", () => {
    fc.assert(
      fc.property(pairs, ([index, size]) => {
        const path = inclusionPath({ index, size }, hashOf);
        assert.deepEqual(path, merkleProofs(leaves.slice(0, size)).proofs[index]?.aunts);
        const claim = { head: headOf(size), index, leafHash: hashOf(0, index), path };
        assert.ok(verifyInclusion(claim));
        for (const other of [index + 1, index - 1, size, 0.5]) {
          assert.ok(!verifyInclusion({ ...claim, index: other }));
        }
        for (const other of damaged(path)) assert.ok(!verifyInclusion({ ...claim, path: other }));
      }),
    );
  });

  it("proves that it extends an earlier tree, and no rewritten or longer one", () => {
    fc.assert(
      fc.property(pairs, fc.boolean(), ([first, to], isSame) => {
        const from = isSame ? first + 1 : first;
        const path = consistencyPath({ from, to }, hashOf);
        const claim = { from: headOf(from), to: headOf(to), path };
        assert.ok(verifyConsistency(claim));
        assert.ok(!verifyConsistency({ ...claim, from: { size: from, root: new Uint8Array(32) } }));
        assert.ok(from === to || !verifyConsistency({ from: claim.to, to: claim.from, path }));
        for (const other of damaged(path)) assert.ok(!verifyConsistency({ ...claim, path: other }));
      }),
    );
  });

  it("handles sizes beyond 32 bits", () => {
    const levels = [merkleLeafHash(defined(leaves[0], "a hash"))];
    for (let level = 1; level < 53; level++) {
      const frontier = new MerkleFrontier({ size: 1, peaks: [defined(levels.at(-1), "a hash")] });
      frontier.append(defined(levels.at(-1), "a hash"));
      levels.push(frontier.root);
    }
    const uniform: SubtreeHash = (level) => defined(levels[level], "a hash");
    const at = (size: number) => ({ size, root: treeRoot(size, uniform) });
    const [from, to] = [2 ** 40 + 12, 2 ** 52 + 2 ** 33 + 5];
    const path = consistencyPath({ from, to }, uniform);
    assert.ok(verifyConsistency({ from: at(from), to: at(to), path }));
    const inclusion = inclusionPath({ index: from, size: to }, uniform);
    assert.ok(
      verifyInclusion({
        head: at(to),
        index: from,
        leafHash: defined(levels[0], "a hash"),
        path: inclusion,
      }),
    );
  });
});

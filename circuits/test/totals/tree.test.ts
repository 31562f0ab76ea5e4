import assert from "node:assert/strict";
import fc from "fast-check";
import { describe, it } from "mocha";
import { chunkRecords, chunksOf, joinParts, loadTotals, shareOf, treeOf } from "#totals";
import { totalsLimits } from "#totals-wires";
import { wrapLevel } from "../../src/totals/engine.ts";
import { encodeElements } from "../../src/totals/steps.ts";

const totals = await loadTotals();

function aTree(count: number) {
  return treeOf(totals, {
    count: BigInt(count),
    stepOf({ first, end, isChunk }) {
      const claim = { level: 0, first, count: end - first, sum: 1n, proof: new Uint8Array() };
      return isChunk ? { ...claim, digest: encodeElements([first, 0, 0, 0]) } : undefined;
    },
  });
}

describe("the tree of chunks", () => {
  it("splits any number of records among any number of machines, each chunk once", () => {
    fc.assert(
      fc.property(fc.integer({ min: 1, max: 40 * chunkRecords }), fc.nat(), (count, machines) => {
        const [whole, of] = [aTree(count), 1 + (machines % chunksOf(count))];
        const shares = Array.from({ length: of }, (_, at) => shareOf(whole, { index: at + 1, of }));
        assert.ok(shares.every((share) => share.length > 0));
        const commitment = { count: BigInt(count), root: whole.digest };
        const joined = joinParts(totals, { commitment, parts: shares.flat().toReversed() });
        assert.deepEqual([joined.count, joined.sum], [count, BigInt(chunksOf(count))]);
        assert.equal(joined.level, Math.ceil(Math.log2(chunksOf(count))));
      }),
      { numRuns: 30 },
    );
  });

  it("has a key for the most records and the deepest merge", () => {
    assert.equal(aTree(totalsLimits.recordsMax).level, wrapLevel - 1);
    assert.equal(totals.keyOf(wrapLevel + totalsLimits.mergeDepthMax).length, 544);
  });
});

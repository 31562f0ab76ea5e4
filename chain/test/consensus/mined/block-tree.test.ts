import assert from "node:assert/strict";
import fc from "fast-check";
import { describe, it } from "mocha";
import { droppedFrom, restoreMined } from "../../../src/consensus/mined/certificate.ts";
import {
  decodeMinedBlock,
  decodeMinedHeader,
  encodeFields,
  encodeMinedBlock,
  withNonce,
} from "../../../src/consensus/mined/header.ts";
import { aChain, aMinedBlock, aTree, origin } from "./mining.ts";

const targetAfter = (afterMs) => {
  const first = aChain(origin, { length: 8 }).at(-1).tip;
  return aChain(first, { length: 8, afterMs }).at(-1).tip.nextTarget;
};

describe("mined blocks", () => {
  it("refuses a header whose hash misses its target, and a body that it does not commit to", () => {
    const block = aMinedBlock(origin, { txs: [Uint8Array.of(1)] });
    assert.deepEqual(decodeMinedBlock(encodeMinedBlock(block)).header, block.header);
    assert.equal(decodeMinedBlock(encodeMinedBlock({ ...block, txs: [] })), undefined);
    const unmined = withNonce(encodeFields({ ...block.header, target: 2n ** 200n }), 0n);
    assert.equal(decodeMinedHeader(unmined), undefined);
  });

  for (const [rule, changes] of [
    ["MINED_HEIGHT", { height: 2n }],
    ["MINED_TARGET", { target: origin.nextTarget * 2n }],
    ["MINED_TIME", { afterMs: 0 }],
    ["MINED_ANCHOR", { anchor: { height: 1n, appHash: new Uint8Array(32) } }],
  ] as const) {
    it(`refuses a header with ${rule}`, () => {
      assert.deepEqual(aTree().add(aMinedBlock(origin, changes)), { kind: "invalid", rule });
    });
  }

  it("takes a time before the parent's, down to just after the median of eleven", () => {
    const tree = aTree();
    for (const block of aChain(origin, { length: 12 })) tree.add(block);
    const { tip } = tree;
    assert.equal(tree.add(aMinedBlock(tip, { afterMs: -5000 })).kind, "invalid");
    assert.equal(tree.add(aMinedBlock(tip, { afterMs: -4999 })).kind, "added");
  });

  it("retargets by the time that a period took, at most fourfold", () => {
    const { nextTarget } = origin;
    assert.deepEqual([1, 500, 1000, 2000, 60_000].map(targetAfter), [
      nextTarget / 4n,
      nextTarget / 2n,
      nextTarget,
      nextTarget * 2n,
      nextTarget * 4n,
    ]);
  });

  it("prefers more work to more blocks", () => {
    const tree = aTree();
    const heavy = aChain(origin, { length: 10, afterMs: 1 });
    for (const block of [...aChain(origin, { length: 14 }), ...heavy]) tree.add(block);
    assert.deepEqual(tree.tip, heavy.at(-1).tip);
  });

  it("drops a block, with its descendants, once its anchor is known to be wrong", () => {
    const tree = aTree();
    const first = aMinedBlock(origin);
    const anchor = { height: 1n, appHash: new Uint8Array(32).fill(9) };
    const wrong = aChain(first.tip, { length: 2, anchor });
    for (const block of [first, ...wrong]) assert.equal(tree.add(block).kind, "added");
    tree.advance({ tip: first.tip, appHashes: [new Uint8Array(32), new Uint8Array(32).fill(1)] });
    assert.deepEqual(tree.best, []);
    assert.equal(tree.add(wrong[0]).kind, "other-state");
  });

  it("rebuilds any mined block from its executed transactions and the dropped ones", () => {
    const entries = fc.array(fc.tuple(fc.nat(3), fc.boolean()), { maxLength: 8 });
    fc.assert(
      fc.property(entries, (drawn) => {
        const txs = drawn.map(([byte]) => Uint8Array.of(byte));
        const mined = aMinedBlock(origin, { txs });
        const executed = txs.filter((_, index) => drawn[index][1]);
        const certificate = { header: mined.header.bytes, dropped: droppedFrom(mined, executed) };
        assert.deepEqual(restoreMined(certificate, executed).txs, txs);
      }),
      { numRuns: 30 },
    );
  });
});

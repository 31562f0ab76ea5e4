import assert from "node:assert/strict";
import { describe, it } from "mocha";
import { Fingerprinter } from "../../../../src/validator/stores/event-index/fingerprint.ts";

/** By length of the input 00 01 02 …, under the key 00 … 07 (github.com/veorq/SipHash, vectors.h). */
const published: readonly (readonly [length: number, hash: string])[] = [
  [0, "218d1f59b9b83cc8"],
  [1, "be552412f8387315"],
  [2, "064f39ef7c50eb57"],
  [3, "ce0f1a45f7060679"],
  [4, "d5e78a175be52ea1"],
  [5, "cb9d7c3f2f3db580"],
  [6, "ce3e91358aa2bc25"],
];

function hexOf({ low, high }: Pick<Fingerprinter, "low" | "high">): string {
  const bytes = new DataView(new ArrayBuffer(8));
  bytes.setUint32(0, low, true);
  bytes.setUint32(4, high, true);
  return bytes.getBigUint64(0).toString(16).padStart(16, "0");
}

describe("the fingerprints of the index", () => {
  it("are HalfSipHash-2-4 with 64 bits, as published", () => {
    const prints = new Fingerprinter(Uint8Array.from({ length: 8 }, (_, byte) => byte));
    for (const [length, hash] of published) {
      prints.take(Uint8Array.from({ length }, (_, byte) => byte));
      assert.equal(hexOf(prints), hash, `${length} bytes`);
    }
  });
});

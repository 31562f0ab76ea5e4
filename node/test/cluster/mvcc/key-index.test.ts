import assert from "node:assert/strict";
import fc from "fast-check";
import { describe, it } from "mocha";
import { createPrng } from "@pyralog/chain/base";
import { KeyIndex } from "../../../src/cluster/mvcc/key-index.ts";

describe("the index of keys", () => {
  it("finds what a map finds, while its cache collides and numbers are used again", () => {
    fc.assert(
      fc.property(fc.nat(), (seed) => {
        const [prng, index, counts] = [createPrng(seed), new KeyIndex(), new Map<string, number>()];
        for (let step = 1; step < 10_000; step++) {
          const name = String(prng.below(3000));
          const history = index.find(name);
          assert.equal(history?.count, counts.get(name));
          if (history === undefined) counts.set(name, index.add(name, step).count);
          else if (prng.chance(1, 3) && counts.delete(name)) index.remove(history);
        }
        const names = [...index.sorted.within({ from: "" })].map((one) => index.historyOf(one).key);
        assert.deepEqual(
          names,
          [...counts.keys()].toSorted((one, other) => (one < other ? -1 : 1)),
        );
      }),
      { numRuns: 5 },
    );
  });
});

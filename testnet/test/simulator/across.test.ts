import assert from "node:assert/strict";
import { describe, it } from "mocha";
import {
  describeAcrossFailure,
  drawAcrossOptions,
  runAcrossSeed,
} from "@pyralog/testnet/simulator";
import { sized } from "../../../chain/test/sized.ts";

const seeds = sized({ short: 10, long: 200 });
const together = 10;

describe("simulated clusters that a chain joins", () => {
  for (let first = 1; first <= seeds; first += together) {
    const last = first + together - 1;
    it(`change together or not at all, whatever happens (seeds ${first} to ${last})`, async () => {
      for (let seed = first; seed <= last; seed++) {
        const result = await runAcrossSeed(drawAcrossOptions(seed));
        assert.equal(result.violation, undefined, describeAcrossFailure(result));
        assert.ok(result.committed > 0, `seed ${seed} committed nothing`);
      }
    });
  }

  for (let seed = 1; seed <= sized({ short: 1, long: 30 }); seed++) {
    it(`conserve the pool and spend no note twice, with aborts and restores (seed ${seed})`, async () => {
      const fixed = sized({ short: true, long: false }) ? { cluster: { faultyMs: 8_000 } } : {};
      const result = await runAcrossSeed(drawAcrossOptions(seed, { ...fixed, isShielded: true }));
      assert.equal(result.violation, undefined, describeAcrossFailure(result));
      assert.ok(result.committed > 0 && result.aborted > 0, "both outcomes occur");
    });
  }

  it("replay a seed exactly", async () => {
    const options = drawAcrossOptions(9);
    assert.deepEqual(await runAcrossSeed(options), await runAcrossSeed(options));
  });
});

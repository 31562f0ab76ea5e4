import assert from "node:assert/strict";
import { drawBankOptions, runBankSeed, runShardsSeed } from "#simulator";

describe("simulated shards", () => {
  for (const [seed, members] of [
    [0, 1],
    [1, 3],
  ]) {
    it(`keep each key linearizable while it moves and leaders of ${members} crash`, async () => {
      const { violation, acknowledged } = await runShardsSeed({ seed, members });
      assert.ifError(violation);
      assert.ok(acknowledged > 50, String(acknowledged));
    });
  }
});

describe("bank transfers across simulated shards", () => {
  const cases = [
    { seed: 0, members: 3, faults: ["partition", "reset", "skew"] },
    { seed: 1, members: 1, faults: ["partition", "reset", "skew"] },
    { seed: 2, members: 1, faults: ["partition", "restore"] },
  ];
  for (const { seed, ...fixed } of cases) {
    const claim = fixed.faults.includes("restore")
      ? "leave no lock after restores"
      : `conserve the total in every snapshot and watch, on shards of ${fixed.members}`;
    it(claim, async () => {
      const options = drawBankOptions(seed, { ...fixed, faultyMs: 10_000 });
      const { violation, counts } = await runBankSeed(options);
      assert.ifError(violation);
      assert.ok(counts.transfers > 2 && counts.events > 2, JSON.stringify(counts));
    });
  }
});

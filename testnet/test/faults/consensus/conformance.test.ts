import assert from "node:assert/strict";
import { describe, it } from "mocha";
import { engineNames } from "@pyralog/chain/consensus";
import { casesOf, conformanceOptions, describeFailure, runSeed } from "#simulator";
import { sized } from "../../../../chain/test/sized.ts";

const seeds = sized({ short: 1, long: 16 });

const titles = {
  faults: "agrees under the faults that it claims to survive, and goes on when they end",
  partitions: "agrees across partitions, and goes on when they heal",
  crashes: "recovers from crashes with every block that it announced",
  "late-joiner": "brings a late joiner up to date",
  "validator-change": "goes on with new validators when half of the first ones have stopped",
  byzantine: "agrees and goes on beside a Byzantine validator",
};

for (const engine of engineNames) {
  describe(`the consensus engine ${engine}`, function () {
    this.timeout(60_000 * seeds);
    for (const name of casesOf(engine)) {
      it(titles[name], async () => {
        let txs = 0;
        for (let seed = 0; seed < seeds; seed++) {
          const result = await runSeed(conformanceOptions({ engine, name, seed }));
          assert.equal(result.violation, undefined, describeFailure(result));
          assert.ok(result.heights >= 3);
          txs += result.txs;
        }
        assert.ok(txs > 0, "blocks carry transactions");
      });
    }
  });
}

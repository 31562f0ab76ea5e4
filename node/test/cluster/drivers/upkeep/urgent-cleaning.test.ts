import assert from "node:assert/strict";
import { describe, it } from "mocha";
import { Reclaimer } from "../../../../src/cluster/drivers/upkeep/reclaimer.ts";

describe("cleaning that writes wait for", () => {
  it("stops resting, and the next cleaning rests again", async () => {
    let [nowMs, turnsLeft] = [0, 0];
    const restsMs = [];
    const machine = {
      get isClean() {
        return turnsLeft === 0;
      },
      clean: () => {
        nowMs += 5;
        return --turnsLeft > 0;
      },
    };
    const reclaimer = new Reclaimer({
      state: { machine, change: (change) => change() },
      checkpoints: { consider: () => {}, flush: async () => {} },
      clock: { monotonicMs: () => nowMs },
      pacing: { rest: async (ms) => void restsMs.push(ms) },
      failed: assert.ifError,
    });
    turnsLeft = 3;
    await Promise.all([reclaimer.cleaned(), reclaimer.cleanedUrgently()]);
    turnsLeft = 3;
    await reclaimer.cleaned();
    assert.deepEqual(restsMs, [0, 0, 0, 0, 5, 5]);
  });
});

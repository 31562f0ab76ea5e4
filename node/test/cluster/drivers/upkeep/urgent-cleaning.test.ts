import assert from "node:assert/strict";
import { describe, it } from "mocha";
import { Reclaimer } from "../../../../src/cluster/drivers/upkeep/reclaimer.ts";
import { aCompaction } from "../../mvcc/a-cluster.ts";
import { ACluster, put } from "../a-cluster.ts";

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

describe("cleaning that an earlier read holds up", () => {
  it("sleeps instead of spinning, and ends after the read", async () => {
    const cluster = new ACluster({ size: 1 });
    await cluster.world.finish(async () => {
      await cluster.startAll();
      await cluster.sleep(500);
      const member = cluster.member("m0");
      for (const value of "abc") await put(member, ["key", value]);
      const { machine } = member;
      const [scan, clean] = [machine.reads.scan(0n), machine.clean.bind(machine)];
      let attempts = 0;
      machine.clean = (max) => {
        assert.ok(++attempts < 2000, "the cleaning spins");
        return clean(max);
      };
      await member.propose(aCompaction(machine.revision));
      const cleaned = member.cleaned();
      await cluster.sleep(1000);
      assert.equal(machine.isClean, false);
      scan.close();
      await cleaned;
      assert.deepEqual([machine.isClean, cluster.failures], [true, []]);
    });
  });
});

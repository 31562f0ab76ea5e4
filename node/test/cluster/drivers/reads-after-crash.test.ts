import assert from "node:assert/strict";
import { describe, it } from "mocha";
import { ACluster, get, put } from "./a-cluster.ts";

describe("a sole member that has crashed", () => {
  it("reads its last acknowledged write at every moment of its start", async () => {
    for (let delayMs = 0; delayMs < 60; delayMs += 10) {
      const cluster = new ACluster({ size: 1 });
      await cluster.world.finish(async () => {
        await cluster.startAll();
        const member = cluster.member("m0");
        await put(member, ["a", "old"]);
        await cluster.sleep(1_000);
        // These commit together, and take several steps to apply.
        const large = Array.from({ length: 3 }, () => put(member, ["b", "v".repeat(1_200_000)]));
        await Promise.all([...large, put(member, ["a", "new"])]);
        cluster.world.crash("m0", "kill");
        cluster.world.disk("m0").setDelays(20, 20);
        await cluster.start("m0");
        await cluster.sleep(delayMs);
        assert.equal(await get(cluster.member("m0"), "a"), "new", `after ${delayMs} ms`);
      });
    }
  });
});

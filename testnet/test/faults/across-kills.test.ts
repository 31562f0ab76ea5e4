/** Cross-cluster transactions while nodes are killed or restored from a backup. */
import assert from "node:assert/strict";
import { createWriteStream } from "node:fs";
import { join } from "node:path";
import { finished } from "node:stream/promises";
import { setTimeout as sleep } from "node:timers/promises";
import { after, before, beforeEach, describe, it } from "mocha";
import { aHome, removeHome, startLocalNetwork, type LocalNetwork } from "../e2e/a-local-network.ts";
import { goods, Sale, unit } from "../e2e/a-sale.ts";

describe("a cross-cluster transaction under faults", () => {
  let network: LocalNetwork;
  let sale: Sale;
  let home = "";

  before(async () => {
    home = aHome();
    network = await startLocalNetwork({ home, isCacheTiny: true });
    sale = new Sale(network);
  });

  after(async () => {
    sale.close();
    await network.stop();
    removeHome(home);
  });

  beforeEach(() => sale.reset());

  function testnet(...args: readonly string[]): void {
    const { status, stderr } = network.testnet(...args);
    assert.equal(status, 0, stderr);
  }

  it("changes nothing where a cluster does not answer in time", async () => {
    const funds = await sale.balance("bob");
    testnet("kill", "c3n0");
    const steps = [...goods, "--at", "c3", "put a 1"];
    const own = await sale.balance("alice");
    assert.equal(await sale.buy(steps, { within: 8 }), "aborted");
    assert.ok(own - (await sale.balance("alice")) < unit, "the payment came back");
    await sale.expectUnchanged(funds);
    testnet("restart", "c3n0");
  });

  for (const delayMs of [500, 2_000]) {
    it(`has one outcome where a node is killed ${delayMs} ms after it was submitted`, async () => {
      const outcome = sale.buy();
      await sleep(delayMs);
      testnet("kill", "c1n0");
      testnet("restart", "c1n0");
      assert.equal(await outcome, "committed");
      await sale.expectValues(["sold", "paid"]);
    });
  }

  it("is in a cluster that is restored from a backup made before it", async () => {
    const backup = join(home, "c0.snapshot");
    const written = createWriteStream(backup);
    const stream = await sale.data(0).maintenance.snapshot();
    stream.on("data", ({ blob }) => written.write(blob)).on("end", () => written.end());
    await finished(written);
    assert.equal(await sale.buy(), "committed");
    await sale.expectValues(["sold", "paid"]);
    testnet("kill", "c0n0");
    const { status, stderr } = network.pyralogd(0, "cluster", "restore", backup, "--replace");
    assert.equal(status, 0, stderr);
    testnet("restart", "c0n0");
    // The backup has the item unsold, which no read may show.
    await sale.expectValues(["sold", "paid"]);
  });
});

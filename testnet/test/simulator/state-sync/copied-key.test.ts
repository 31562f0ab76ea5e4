import assert from "node:assert/strict";
import { describe, it } from "mocha";
import { Network } from "./a-network.ts";

describe("a second machine with a running validator's key", () => {
  it("signs nothing after state sync, and the first one signs on", async () => {
    const network = new Network({ validators: 1 });
    network.boot(0);
    await network.until(() => network.heightOf(0) >= 4n);
    network.boot(1, { syncsFrom: 0, key: 0 });
    await network.until(() => network.heightOf(1) >= 10n);
    const { signer, blockStore } = network.node(1);
    assert.ok(blockStore.base > 1n);
    assert.deepEqual([signer.hold?.reason, signer.record.kind], ["KEY_IN_USE", "nil"]);
    assert.equal(network.node(0).signer.hold, undefined);
  });

  it("stops while it replays the chain, and the first one signs on", async () => {
    const network = new Network({ validators: 2 });
    for (const index of [0, 1]) network.boot(index);
    await network.until(() => network.heightOf(0) >= 4n);
    network.boot(2, { key: 0 });
    await network.until(() => network.heightOf(2) >= 10n);
    assert.equal(network.node(2).signer.hold?.reason, "KEY_IN_USE");
    assert.equal(network.node(0).signer.hold, undefined);
  });
});

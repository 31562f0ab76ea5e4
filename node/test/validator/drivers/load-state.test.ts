import assert from "node:assert/strict";
import { emptyBytes } from "@pyralog/chain/base";
import { chainStateFromGenesis, encodeChainState } from "@pyralog/chain/replica";
import { describe, it } from "mocha";
import { loadBlockTime } from "#validator/drivers";
import { StateStore } from "#validator/stores";
import { aValidatorSet } from "../../../../chain/test/types/values.ts";
import { aGenesis } from "../../../../testnet/test/scenarios/a-genesis.ts";
import { SimWorld } from "../../../../testnet/src/simulator/ports/index.ts";

describe("the time of the latest block", () => {
  it("is read from the chain's state, and there is none before that", async () => {
    const world = new SimWorld({ seed: 1 });
    const table = world.boot("node").table("chain");
    const genesis = aGenesis(aValidatorSet().signers);
    const { validators, consensusParams } = genesis;
    const hashes = { appHash: emptyBytes, resultsHash: emptyBytes };
    const made = chainStateFromGenesis({ genesis, validators, consensusParams, ...hashes });
    assert.ok(made.kind === "ok");
    await world.finish(async () => {
      assert.equal(await loadBlockTime(table), undefined);
      const store = await StateStore.open(table, "state/");
      await store.save({ state: encodeChainState(made.value), validators: [], params: [] });
      assert.equal(await loadBlockTime(table), genesis.genesisTime);
    });
  });
});

import assert from "node:assert/strict";
import { describe, it } from "mocha";
import { createHeight } from "@pyralog/chain/types";
import { BlockStore, StateStore } from "@pyralog/node/validator/stores";
import {
  aTxResult,
  aValidatorSet,
  someResults,
} from "../../../node/test/validator/stores/a-chain.ts";
import { Quiescence, Violation } from "#checkers";
import { piecesOfHeight } from "../../src/simulator/node-contents.ts";
import { SimWorld } from "../../src/simulator/ports/index.ts";

/** What a node holds whose transactions ended with these codes. */
function piecesWith(codes: readonly number[]): ReturnType<typeof piecesOfHeight> {
  const world = new SimWorld({ seed: 1 });
  const table = world.boot("node").table("chain");
  const height = createHeight(1n);
  return world.finish(async () => {
    const blockStore = await BlockStore.open(table, "block/");
    const stateStore = await StateStore.open(table, "state/");
    const value = someResults(codes.map((code) => aTxResult([], code)));
    const results = { height, value };
    const validators = [{ height, value: aValidatorSet([1n]), changed: height }];
    await stateStore.save({ state: new Uint8Array(1), validators, params: [], results });
    return piecesOfHeight({ blockStore, stateStore }, height);
  });
}

describe("what is compared of a height", () => {
  it("is alike where all results are", async () => {
    const nodes = new Map([
      ["n0", await piecesWith([0, 5])],
      ["n1", await piecesWith([0, 5])],
    ]);
    new Quiescence().compare(1n, nodes);
  });

  it("differs where one transaction has another result", async () => {
    const nodes = new Map([
      ["n0", await piecesWith([0, 5])],
      ["n1", await piecesWith([0, 6])],
    ]);
    assert.throws(
      () => new Quiescence().compare(1n, nodes),
      (error: unknown) => error instanceof Violation && error.message.includes("results"),
    );
  });
});

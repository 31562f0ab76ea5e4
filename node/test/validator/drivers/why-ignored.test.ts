import assert from "node:assert/strict";
import { describe, it } from "mocha";
import { createHeight, createRound } from "@pyralog/chain/types";
import { Bench } from "../../../../chain/test/consensus/bench.ts";
import { aVote } from "../../../../chain/test/consensus/some-validators.ts";
import { whyIgnored } from "../../../src/validator/drivers/why-ignored.ts";

describe("a vote with which the engine does nothing", () => {
  const bench = new Bench().start();
  const known = aVote(bench.validators, { type: "prevote", by: 0 });
  bench.command("vote", { kind: "vote", from: "peer", vote: known });

  const votes = [
    ["it is known already", known],
    ["its height has not begun here", { ...known, height: createHeight(known.height + 1n) }],
    ["its height is decided", { ...known, height: createHeight(known.height - 1n) }],
    ["its round is too far ahead", { ...known, round: createRound(1_000_000) }],
  ] as const;

  for (const [why, changed] of votes) {
    it(why, () => {
      const vote = { ...known, ...changed };
      assert.deepEqual(bench.command("vote", { kind: "vote", from: "peer", vote }).effects, []);
      assert.equal(whyIgnored(vote, bench.engine.roundState()), why);
    });
  }
});

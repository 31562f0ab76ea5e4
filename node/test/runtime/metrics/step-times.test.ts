import assert from "node:assert/strict";
import { describe, it } from "mocha";
import { noMetrics } from "#ports";
import { StepTimes } from "../../../src/runtime/metrics/step-times.ts";

describe("the times of consensus", () => {
  it("are those of each step as the next begins, and of each round until another or a decision", () => {
    const seen: (readonly [string, number])[] = [];
    const times = new StepTimes({
      ...noMetrics,
      observe: (name, { value, labels }) => void seen.push([labels?.["step"] ?? name, value]),
    });
    const steps = ["propose", "prevote", "precommit", "propose", "commit", "new-height"] as const;
    for (const [index, step] of steps.entries()) times.changed(step, 1000 * 2 ** index);
    const round = "consensus_round_duration_seconds";
    assert.deepEqual(seen, [
      ["Propose", 1],
      ["Prevote", 2],
      ["Precommit", 4],
      [round, 7],
      ["Propose", 8],
      [round, 8],
      ["Commit", 16],
    ]);
  });
});

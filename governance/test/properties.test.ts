/** What holds whatever people do with their stake, their rewards and their votes. */
import assert from "node:assert/strict";
import fc from "fast-check";
import { describe, it } from "mocha";
import { liveThrough } from "./random-life.ts";
import { aStory } from "./random-story.ts";
import { sized } from "../../chain/test/sized.ts";

describe("a chain that governs itself", function () {
  this.timeout(600_000);

  it("keeps its accounting, validator set and tallies correct under any actions", () => {
    const counts = new Map<string, number>();
    const holds = fc.property(aStory, (story) => {
      for (const [name, count] of liveThrough(story)) {
        counts.set(name, (counts.get(name) ?? 0) + count);
      }
    });
    // Shrinking a hundred-step scenario would take longer than reading it.
    fc.assert(holds, { numRuns: sized({ short: 25, long: 50 }), endOnFailure: true });
    for (const name of ["double signs", "absences", "passed", "rejected", "failed", "delegated"]) {
      assert.ok((counts.get(name) ?? 0) > 0, `nothing was ${name}`);
    }
    assert.ok(counts.has("MsgRotateConsPubKey"), "no key was rotated");
  });
});

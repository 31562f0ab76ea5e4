import assert from "node:assert/strict";
import { describe, it } from "mocha";
import { registrationOf, Roster } from "#actors";

const aWorker = (key, on) => ({ key, value: registrationOf(new Map([["order", { on }]])) });
const workers = [aWorker("old", { pay() {} }), aWorker("new", { pay() {}, "re fund"() {} })];
const buckets = Array.from({ length: 32 }, (_, number) => `order/${number}`);
const winners = (roster, wanted) => buckets.map((name) => roster.winnerOf(name, wanted).slice(40));

describe("the roster of workers", () => {
  it("gives a bucket to a worker with the wanted method, if there is one", () => {
    const roster = new Roster(workers, "order");
    assert.deepEqual(new Set(winners(roster)), new Set(["old", "new"]));
    assert.deepEqual(new Set(winners(roster, "re fund")), new Set(["new"]));
    assert.deepEqual(winners(roster, "other"), winners(roster));
  });

  it("agrees with a worker that lists no methods", () => {
    const roster = new Roster([...workers, { key: "older", value: "order" }], "order");
    assert.deepEqual(winners(roster, "re fund"), winners(roster));
  });
});

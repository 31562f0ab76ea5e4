import assert from "node:assert/strict";
import { planBalance } from "../../../src/commands/shard/plan-balance.ts";

const load = (prefix, more) => ({
  prefix,
  keys: 1,
  bytes: 100,
  writes: 0,
  isMovable: true,
  ...more,
});

function planned(...shards) {
  const loads = shards.map((prefixes, index) => ({
    shard: `s${index}`,
    isReachable: true,
    prefixes,
  }));
  return planBalance(loads).map((move) => `${String(move.load.prefix)} ${move.to}`);
}

describe("planBalance", () => {
  it("spreads equal prefixes evenly, and then proposes nothing", () => {
    assert.deepEqual(planned([load("a"), load("b"), load("c")], [], []), ["a s1", "b s2"]);
    assert.deepEqual(planned([load("a")], [load("b")], []), []);
  });

  it("separates busy prefixes, and leaves one that cannot move", () => {
    const busy = [load("a", { writes: 500, isMovable: false }), load("b", { writes: 500 })];
    assert.deepEqual(planned(busy, [load("c"), load("d")]).slice(0, 1), ["b s1"]);
  });
});

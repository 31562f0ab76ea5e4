import assert from "node:assert/strict";
import fc from "fast-check";
import { rangeFromSpan, spanFromRange } from "#cluster/replicas";
import { planBalance } from "../../../../src/federation/replication/shards/moves/plan-balance.ts";

const bound = (at) => String(1000 + at);

/** The parts are consecutive ranges, each on the shard with that number. */
function planned(parts, { shards = 3, entries = 0, draining = [] } = {}) {
  const ranges = parts.map((part, at) => ({
    span: spanFromRange({ from: bound(at), to: bound(at + 1) }),
    keys: 1,
    bytes: 100,
    writes: 0,
    isMovable: true,
    ...part,
  }));
  const loads = Array.from({ length: shards }, (_, shard) => ({
    shard: String(shard),
    isReachable: true,
    ranges: ranges.filter((range) => range.shard === shard),
  }));
  const map = { assignments: [], ranges: Array.from({ length: entries }), draining };
  return planBalance({ map, loads, movesMax: 100 }).map(({ span, to }) => {
    const range = rangeFromSpan(span);
    return { start: range.from - 1000, end: range.to - 1000, to: Number(to) };
  });
}

function after(parts, moves) {
  return parts.map((part, at) => {
    const move = moves.find(({ start, end }) => start <= at && at < end);
    return { ...part, shard: move?.to ?? part.shard };
  });
}

const on = (...shards) => shards.map((shard) => ({ shard }));
const fixedIn = (parts) => parts.filter(({ isMovable }) => isMovable === false);
const shardsOf = (parts) => parts.map(({ shard }) => shard).join("");

const arbitraryParts = fc.array(
  fc.record({
    shard: fc.nat(3),
    bytes: fc.nat(1000),
    writes: fc.oneof(fc.constant(0), fc.nat(1000)),
    isMovable: fc.nat(9).map((draw) => draw > 0),
  }),
  { minLength: 1, maxLength: 40 },
);

describe("planBalance", () => {
  it("spreads equal ranges evenly with one move for each new shard", () => {
    const parts = on(0, 0, 0, 0, 0, 0);
    assert.equal(shardsOf(after(parts, planned(parts))), "112200");
    assert.deepEqual(planned(on(0, 1)), []);
  });

  it("separates busy ranges, and leaves one that cannot move", () => {
    const busy = { shard: 0, writes: 500 };
    const parts = [{ ...busy, isMovable: false }, busy, ...on(1, 1)];
    assert.deepEqual(planned(parts, { shards: 2 })[0], { start: 1, end: 2, to: 1 });
  });

  it("moves neither a single hot key nor the data beside it", () => {
    assert.deepEqual(planned([{ shard: 0, writes: 5000 }, ...on(0, 1, 1)], { shards: 2 }), []);
  });

  it("takes a small difference in writes for noise", () => {
    const parts = [0, 0, 0, 0, 1, 1].map((shard) => ({ shard, bytes: 0, writes: 5 }));
    assert.deepEqual(planned(parts, { shards: 2 }), []);
  });

  it("only shifts bounds once the map is nearly full", () => {
    const parts = on(0, 0, 0, 0, 0, 1);
    assert.deepEqual(planned(parts, { shards: 2, entries: 800 }), [{ start: 3, end: 5, to: 1 }]);
    assert.deepEqual(planned(on(0, 0, 0, 0), { entries: 800 }), []);
  });

  it("comes to rest, and never returns to an earlier placement", () => {
    const property = fc.property(arbitraryParts, (first) => {
      const seen = new Set();
      for (let parts = first, moves; (moves = planned(parts, { shards: 4 })).length > 0;) {
        assert.ok(!seen.has(shardsOf(parts)) && seen.add(shardsOf(parts)).size < 50);
        const next = after(parts, moves);
        assert.equal(shardsOf(fixedIn(next)), shardsOf(fixedIn(parts)));
        parts = next;
      }
    });
    fc.assert(property);
  });

  it("empties a draining shard, and gives it nothing", () => {
    const property = fc.property(arbitraryParts, (parts) => {
      const left = after(parts, planned(parts, { shards: 4, draining: ["2"] }));
      const drained = left.filter(({ shard }) => shard === 2);
      assert.deepEqual(drained, fixedIn(drained));
    });
    fc.assert(property);
  });
});

import assert from "node:assert/strict";
import { blake3 } from "@noble/hashes/blake3.js";
import fc from "fast-check";
import { describe, it } from "mocha";
import { solveStamp, solveWork, StampGate, workBits, WorkQueue, type Search } from "#stamps";

const policy = { bits: 2, bitsMax: 8, requestsPerSecond: 4 };
const request = { target: "", body: "{}" };

function solved<Value>(search: Search<Value>): Value {
  for (;;) {
    const step = search.next();
    if (step.done === true) return step.value;
  }
}

function aGate(options = {}) {
  const gate = new StampGate({ policy, secret: new Uint8Array(32), ...options });
  return {
    gate,
    stamp: (changed = {}) => solved(solveStamp({ ...gate.demand(0), ...changed }, request)),
    redeem: (text, nowMs = 0) => {
      const result = gate.redeem(text, nowMs);
      return result.kind === "ok" ? "ok" : result.error;
    },
  };
}

describe("work", () => {
  it("is the leading zeros of BLAKE3 over the subject's hash and the nonce", () => {
    fc.assert(
      fc.property(fc.string(), fc.integer({ min: 0, max: 5 }), (subject, bits) => {
        const nonce = solved(solveWork(subject, bits));
        const input = Buffer.concat([blake3(Buffer.from(subject)), Buffer.alloc(8)]);
        input.writeBigUInt64BE(nonce, 32);
        const length = BigInt(`0x${Buffer.from(blake3(input)).toString("hex")}`).toString(2).length;
        assert.equal(workBits(subject, nonce), 256 - length);
        assert.ok(256 - length >= bits);
      }),
    );
  });
});

describe("a stamp gate", () => {
  it("redeems a stamp once", () => {
    const { stamp, redeem } = aGate();
    const text = stamp();
    assert.deepEqual([redeem(text), redeem(text)], ["ok", "STAMP_SPENT"]);
  });

  it("refuses stamps that are missing, malformed, weak, overstated, old or foreign", () => {
    const { stamp, redeem } = aGate();
    assert.equal(redeem(undefined), "STAMP_MISSING");
    assert.equal(redeem("a.b"), "STAMP_INVALID");
    assert.equal(redeem(stamp({ bits: 1 })), "STAMP_WEAK");
    assert.equal(redeem(stamp({ bits: 2 }).replace(".2.", ".60.")), "STAMP_INVALID");
    assert.equal(redeem(aGate({ secret: new Uint8Array(32).fill(1) }).stamp()), "STAMP_EXPIRED");
    assert.equal(redeem(stamp(), 120_001), "STAMP_EXPIRED");
    assert.equal(redeem(stamp(), 120_000), "ok");
  });

  it("never redeems twice, however little it remembers", () => {
    fc.assert(
      fc.property(fc.array(fc.nat(7), { maxLength: 30 }), (order) => {
        const { stamp, redeem } = aGate({ spentMax: 2, policy: { ...policy, bitsMax: 2 } });
        const stamps = Array.from({ length: 8 }, () => stamp());
        const served = order.filter((index) => redeem(stamps[index]) === "ok");
        assert.equal(new Set(served).size, served.length);
        assert.equal(served[0], order[0]);
      }),
    );
  });

  it("raises the difficulty with paid load up to its limit, and lowers it again", () => {
    const { gate, stamp, redeem } = aGate();
    const cheap = stamp();
    for (let count = 0; count < 40; count++) assert.equal(redeem(stamp()), "ok");
    assert.equal(gate.demand(0).bits, 8);
    assert.equal(redeem(cheap), "STAMP_WEAK");
    assert.equal(gate.demand(10_000).bits, 2);
  });

  it("lets unpaid requests add two bits at most", () => {
    const { gate } = aGate();
    for (let count = 0; count < 1000; count++) gate.demand(0);
    assert.equal(gate.demand(0).bits, 4);
  });
});

describe("a work queue", () => {
  it("serves more work first, equal work in order, and gives up the least", () => {
    const queue = new WorkQueue<string>(3);
    const pushed = Object.entries({ a: 1, b: 1, c: 5, d: 1, e: 2 });
    const dropped = pushed.flatMap(([item, bits]) => queue.push(item, bits) ?? []);
    assert.deepEqual(dropped, ["d", "b"]);
    assert.deepEqual(queue.take(9), ["c", "e", "a"]);
  });
});

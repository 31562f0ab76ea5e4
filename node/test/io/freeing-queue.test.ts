import assert from "node:assert/strict";
import { describe, it } from "mocha";
import { FreeingQueue, freeingLimits } from "../../src/io/freeing-queue.ts";

const { stepBytes, pauseMsMin, pauseMsMax, pauseRatio, patienceMs } = freeingLimits;

/** A queue on a simulated clock. Each step of a file takes the next of its `stepsMs`. */
function aQueue(freeBytes = freeingLimits.freeBytesMin) {
  const seen = { nowMs: 0, pausesMs: [], events: [] };
  const queue = new FreeingQueue("data", {
    freeBytesUnder: async () => freeBytes,
    clock: { monotonicMs: () => seen.nowMs },
    pause: async (ms) => void seen.pausesMs.push(ms),
  });
  const add = (name: string, stepsMs: unknown[]) =>
    queue.add({
      stat: async () => ({
        size: (stepsMs.length + 1) * stepBytes,
        nlink: name === "named" ? 1 : 0,
      }),
      truncate: async (size) => {
        const step = stepsMs.shift();
        if (step instanceof Error) throw step;
        seen.nowMs += Number(step);
        seen.events.push(`${name} ${size / stepBytes}`);
      },
      close: async () => void seen.events.push(`${name} closed`),
    });
  return { queue, seen, add };
}

describe("the freeing queue", () => {
  it("frees one file at a time, and pauses longer after a slower step", async () => {
    const { queue, seen, add } = aQueue();
    add("a", [0, 10]);
    add("b", [1000]);
    await queue.freed();
    assert.deepEqual(seen.events, ["a 2", "a 1", "a closed", "b 1", "b closed"]);
    assert.deepEqual(seen.pausesMs, [pauseMsMin, 10 * pauseRatio, pauseMsMax]);
  });

  it("makes the shortest pauses for a file that has waited long", async () => {
    const { queue, seen, add } = aQueue();
    add("a", [patienceMs]);
    add("b", [10]);
    await queue.freed();
    add("c", [10]);
    await queue.freed();
    assert.deepEqual(seen.pausesMs, [pauseMsMin, pauseMsMin, 10 * pauseRatio]);
  });

  it("makes the shortest pauses on a disk that is nearly full", async () => {
    const { queue, seen, add } = aQueue(freeingLimits.freeBytesMin - 1);
    add("a", [10, 1000]);
    await queue.freed();
    assert.deepEqual(seen.pausesMs, [pauseMsMin, pauseMsMin]);
  });

  it("only closes a file that has a name, that fails, or that is left at the end", async () => {
    const { queue, seen, add } = aQueue();
    add("named", [1]);
    add("failing", [new Error("input/output error")]);
    add("next", [1]);
    await queue.freed();
    add("left", [1]);
    queue.hurry();
    await queue.freed();
    const expected = ["named closed", "failing closed", "next 1", "next closed", "left closed"];
    assert.deepEqual(seen.events, expected);
  });
});

import assert from "node:assert/strict";
import { setImmediate } from "node:timers/promises";
import { describe, it } from "mocha";
import type { Work } from "@pyralog/chain/base";
import { inSlices } from "../../../src/api/grpc/in-slices.ts";

describe("reads in slices", () => {
  it("never block the event loop or short reads, and stop with their caller", async () => {
    const controller = new AbortController();
    let ended = 0;
    function* steps(count: number): Work<number> {
      try {
        for (let step = 0; step < count; step++) yield;
        return count;
      } finally {
        ended++;
      }
    }
    const endless = Array.from({ length: 6 }, () => inSlices(steps(Infinity), controller));
    await setImmediate();
    assert.equal(await inSlices(steps(10), controller), 10);
    controller.abort(new Error("gone"));
    await Promise.all(endless.map((read) => assert.rejects(read, /gone/)));
    assert.equal(ended, 7);
  });

  it("resume after a yielded promise, and let other reads pass meanwhile", async () => {
    const caller = new AbortController();
    const disk = Promise.withResolvers<void>();
    const ended: string[] = [];
    function* read(name: string, steps): Work<void> {
      yield* steps;
      ended.push(name);
    }
    const cold = [[disk.promise], [undefined, disk.promise]].map((steps) =>
      inSlices(read("cold", steps), caller),
    );
    await inSlices(read("warm", [undefined, undefined]), caller);
    assert.deepEqual(ended, ["warm"]);
    disk.resolve();
    await Promise.all(cold);
    assert.deepEqual(ended, ["warm", "cold", "cold"]);
  });

  it("build a bounded number of responses while they wait", async () => {
    const caller = new AbortController();
    let [building, most] = [0, 0];
    function* read(): Work<void> {
      yield;
      most = Math.max(most, ++building);
      for (let step = 0; step < 3; step++) yield setImmediate();
      building--;
    }
    await Promise.all(Array.from({ length: 500 }, () => inSlices(read(), caller)));
    assert.ok(most > 1 && most <= 40, `${most} at once`);
  });
});

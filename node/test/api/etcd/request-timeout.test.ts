import assert from "node:assert/strict";
import { mock } from "node:test";
import { afterEach, beforeEach, describe, it } from "mocha";
import { Patience } from "../../../src/api/etcd/request-timeout.ts";

describe("what clients wait for", () => {
  let nowMs = 0;
  beforeEach(() => {
    nowMs = 1e9;
    mock.timers.enable({ apis: ["setTimeout"] });
    mock.method(performance, "now", () => nowMs);
  });
  afterEach(() => {
    mock.reset();
    mock.timers.reset();
  });

  function pass(ms: number): void {
    nowMs += ms;
    mock.timers.tick(ms);
  }

  it("is given up after seven seconds, each call after its own", async () => {
    const never = new Promise<never>(() => undefined);
    const patience = new Patience();
    const first = patience.await(never, "TIMEOUT");
    assert.equal(await patience.await(Promise.resolve("done"), "TIMEOUT"), "done");
    pass(4_000);
    let isLate = false;
    const third = patience.await(never, "DEADLINE_EXCEEDED").finally(() => {
      isLate = true;
    });
    third.catch(() => undefined);
    pass(3_000);
    await assert.rejects(first, { code: "TIMEOUT" });
    assert.equal(isLate, false);
    pass(4_000);
    await assert.rejects(third, { code: "DEADLINE_EXCEEDED" });
  });
});

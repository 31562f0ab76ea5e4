import assert from "node:assert/strict";
import { describe, it } from "mocha";
import { blocks, size } from "../e2e/port-of.ts";

const dispatcher = {
  dispatch() {
    throw new Error("allowed");
  },
};

/** Connects to nothing. */
async function verdictOn(port: number) {
  const [{ reason }] = await Promise.allSettled([
    fetch(`http://127.0.0.1:${port}`, { dispatcher }),
  ]);
  return reason.cause.message;
}

describe("the ports of tests", () => {
  it("include none that fetch blocks", async () => {
    assert.equal(await verdictOn(10_080), "bad port");
    for (const first of blocks) {
      for (let port = first; port < first + size; port++) {
        assert.equal(await verdictOn(port), "allowed", `port ${port}`);
      }
    }
  });
});

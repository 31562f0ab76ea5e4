import assert from "node:assert/strict";
import { setImmediate } from "node:timers/promises";
import { describe, it } from "mocha";
import { interrupted, Suspects } from "#actors";

describe("messages that may have crashed a worker", () => {
  for (const [mail, most] of [
    [{}, 512],
    [{ attempts: 3, error: "thrown" }, 512],
    [{ attempts: 1, error: interrupted }, 32],
    [{ attempts: 2, error: interrupted }, 1],
    [{ attempts: 4, error: "thrown" }, 1],
  ]) {
    it(`run ${JSON.stringify(most)} at a time after ${JSON.stringify(mail)}`, async () => {
      const suspects = new Suspects(5);
      const counts = [];
      let running = 0;
      const work = async () => {
        counts.push(++running);
        await setImmediate();
        running--;
      };
      await Promise.all(Array.from({ length: 600 }, () => suspects.run(mail, work)));
      assert.equal(Math.max(...counts), most);
    });
  }
});

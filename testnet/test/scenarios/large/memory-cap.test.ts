import assert from "node:assert/strict";
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { runLargeStore } from "#scenarios";

describe("a large store with capped memory", () => {
  it("CAP_UNAVAILABLE: does not start without a control group, and leaves nothing", async () => {
    const directory = mkdtempSync(join(tmpdir(), "pyralog-cap-"));
    try {
      for (const parent of [directory, join(directory, "missing")]) {
        const running = runLargeStore({ directory, cap: { parent, bytes: 1024 ** 3 } });
        await assert.rejects(running, { code: "CAP_UNAVAILABLE" });
      }
      assert.deepEqual(readdirSync(directory), []);
    } finally {
      rmSync(directory, { recursive: true, force: true });
    }
  });
});

/** The short form of `npm run soak -- large`, which also bounds the wait of a put. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { runLargeStore } from "#scenarios";
import { portOf } from "../../e2e/port-of.ts";

describe("a cluster with many keys", () => {
  it("replaces a member, compacts and is restored, with equal hashes in bounded memory", async () => {
    const directory = mkdtempSync(join(tmpdir(), "pyralog-large-"));
    try {
      const options = { directory, port: portOf(0), keys: 30_000, idleMs: 0 };
      const phases = await runLargeStore({ ...options, say: () => undefined });
      const peakBytes = phases.at(-1)?.peakBytes ?? 0;
      assert.ok(peakBytes > 50e6 && peakBytes < 1024 ** 3, String(peakBytes));
      for (const { name, waitMs } of phases) assert.ok(waitMs > 0, `${name}: no put was timed`);
    } finally {
      rmSync(directory, { recursive: true, force: true });
    }
  }).timeout(300_000);
});

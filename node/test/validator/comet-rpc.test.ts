import assert from "node:assert/strict";
import { describe, it } from "mocha";
import { ok, refused } from "@pyralog/chain/base";
import { CometRpc } from "#validator/cometbft";

const full = "mempool is full: number of txs 5000 (max: 5000)";

describe("a submission to CometBFT", () => {
  const answers = [
    ["MEMPOOL_FULL", refused(full)],
    ["MEMPOOL_FULL", ok({ code: 20, codespace: "sdk", log: full, data: "" })],
    ["TX_IN_CACHE", refused("tx already exists in cache")],
    ["TX_TOO_LARGE", refused("Tx too large. Max size is 1048576, but got 1048577")],
    ["ENGINE_UNAVAILABLE", refused("timed out")],
  ] as const;
  for (const [code, answer] of answers) {
    it(`is refused with ${code} for ${answer.kind === "ok" ? "a code" : "an error"}`, async () => {
      const { outcome } = await new CometRpc(() => Promise.resolve(answer)).submit(
        Uint8Array.of(1),
      );
      assert.partialDeepStrictEqual(outcome, { kind: "refused", error: { code } });
    });
  }
});

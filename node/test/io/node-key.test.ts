import assert from "node:assert/strict";
import { generateKeyPairFromSeed } from "@libp2p/crypto/keys";
import fc from "fast-check";
import { describe, it } from "mocha";
import { nodeKeyFromSeed } from "../../src/io/node-key.ts";

describe("a node key", () => {
  it("is the key that libp2p derives from the same seed", async () => {
    await fc.assert(
      fc.asyncProperty(fc.uint8Array({ minLength: 32, maxLength: 32 }), async (seed) => {
        assert.ok(nodeKeyFromSeed(seed).equals(await generateKeyPairFromSeed("Ed25519", seed)));
      }),
      { numRuns: 20 },
    );
  });
});

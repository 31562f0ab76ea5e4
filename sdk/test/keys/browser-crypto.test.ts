import assert from "node:assert/strict";
import fc from "fast-check";
import { before, describe, it } from "mocha";
import * as node from "#keys";
import { describeCrypto } from "../../../chain/test/crypto/describe-crypto.ts";
import { describeSealing } from "../../../chain/test/crypto/describe-sealing.ts";
import { loadCrypto } from "../../src/keys/load-crypto.browser.ts";
import { loadNoteCipher } from "../../src/keys/load-note-cipher.browser.ts";

const key = fc.uint8Array({ minLength: 32, maxLength: 32 });

describe("crypto in a browser", () => {
  let crypto;
  before(async () => {
    crypto = await loadCrypto();
  });

  describeCrypto(() => crypto);
  describeSealing(() => crypto);

  it("encrypts parts and notes to the same bytes as libsodium", async () => {
    const [native, ours, theirs] = await Promise.all([
      node.loadCrypto(),
      loadNoteCipher(),
      node.loadNoteCipher(),
    ]);
    const property = fc.property(
      fc.tuple(key, key, fc.uint8Array()),
      ([secretKey, entropy, message]) => {
        const publicKey = theirs.publicKeyOf(secretKey);
        const box = { publicKey, message, context: entropy, entropy };
        assert.deepEqual(crypto.seal(box), native.seal(box));
        assert.deepEqual(ours.publicKeyOf(secretKey), publicKey);
        assert.deepEqual(ours.agree(entropy, publicKey), theirs.agree(entropy, publicKey));
        const sealed = theirs.seal(secretKey, message);
        assert.deepEqual(ours.seal(secretKey, message), sealed);
        assert.deepEqual(ours.open(secretKey, sealed), message);
        assert.equal(ours.open(secretKey, sealed.subarray(1)), undefined);
      },
    );
    fc.assert(property, { numRuns: 10 });
    assert.equal(ours.agree(new Uint8Array(32).fill(1), new Uint8Array(32)), undefined);
  });
});

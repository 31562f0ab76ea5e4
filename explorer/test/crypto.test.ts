import assert from "node:assert/strict";
import { hash as nodeHash } from "node:crypto";
import fc from "fast-check";
import { describe, it } from "mocha";
import { hash } from "../page/browser/crypto.ts";

describe("the page's replacement for node:crypto", () => {
  it("hashes as Node.js does", () => {
    const algorithms = fc.constantFrom("sha256", "sha512");
    fc.assert(
      fc.property(algorithms, fc.uint8Array({ maxLength: 200 }), (algorithm, message) => {
        assert.equal(hash(algorithm, message, "binary"), nodeHash(algorithm, message, "binary"));
        const digest = Uint8Array.from(nodeHash(algorithm, message, "buffer"));
        assert.deepEqual(hash(algorithm, message, "buffer"), digest);
      }),
    );
  });

  it("refuses an algorithm that it lacks", () => {
    assert.throws(() => hash("ripemd160", new Uint8Array(1), "buffer"), /has no ripemd160/);
  });
});

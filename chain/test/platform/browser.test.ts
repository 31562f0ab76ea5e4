import assert from "node:assert/strict";
import fc from "fast-check";
import { describe, it } from "mocha";
import * as node from "#platform";
import * as browser from "../../src/platform/index.browser.ts";

describe("the chain's platform in a browser", () => {
  it("hashes as Node does", () => {
    fc.assert(
      fc.property(fc.uint8Array({ maxLength: 200 }), (message) => {
        for (const name of ["sha256", "sha512"] as const) {
          assert.equal(browser.hash(name, message), node.hash(name, message, "binary"));
        }
        for (const name of ["sha512-256", "blake2b512", "blake2s256"] as const) {
          assert.deepEqual(browser.rareHash(name, message), node.rareHash(name, message));
        }
      }),
    );
  });
});

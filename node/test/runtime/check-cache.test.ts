import assert from "node:assert/strict";
import { describe, it } from "mocha";
import { checkCache } from "../../src/runtime/cluster/check-cache.ts";

describe("the cache's size", () => {
  it("may be a third of the memory, and no more", () => {
    checkCache(1000, 3000);
    assert.throws(() => checkCache(1001, 3000), /cache_bytes = 1001: .* write at most 1000/);
    assert.throws(() => checkCache(2 ** 50), { code: "VALUE_INVALID" });
  });
});

import assert from "node:assert/strict";
import { describe, it } from "mocha";
import { InFlight } from "#base";

describe("a map of entries in flight", () => {
  it("keeps its entries and their order through every copy", () => {
    const map = new InFlight<number, string>();
    for (let key = 0; key < 5000; key++) {
      map.set(key, String(key));
      if (key % 1000 !== 1) map.delete(key - 1);
    }
    assert.deepEqual([...map.keys()], [0, 1000, 2000, 3000, 4000, 4999]);
    assert.deepEqual([map.size, map.get(1000), map.get(1001)], [6, "1000", undefined]);
  });
});

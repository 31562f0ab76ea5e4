import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { describe, it } from "mocha";
import { checkedKey } from "@pyralog/sdk/circuits";

describe("the wallet's check of a verification key", () => {
  it("refuses a point at infinity", () => {
    const file = new URL("../../../circuits/keys/rollup-3-development.json", import.meta.url);
    const json = { ...JSON.parse(readFileSync(file, "utf8")), vk_alpha_1: ["0", "0", "1"] };
    assert.throws(() => checkedKey(json, "key.json"), /key\.json is refused: a point is at inf/);
  });
});

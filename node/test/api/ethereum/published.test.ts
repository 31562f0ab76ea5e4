import assert from "node:assert/strict";
import { describeWithVectors } from "../../../../chain/test/vectors.ts";
import { it } from "mocha";
import { assertFits, publishedMethods } from "./published.ts";

describeWithVectors("the published schemas, which every answer of these tests has to fit", () => {
  it("refuse an answer of another form", () => {
    assert.ok(publishedMethods.includes("eth_chainId"));
    assertFits("0x1", "methods/eth_chainId/result");
    assert.throws(() => assertFits(1, "methods/eth_chainId/result"), /must be string/);
  });
});

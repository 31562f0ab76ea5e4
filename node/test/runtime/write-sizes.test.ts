import assert from "node:assert/strict";
import { describe, it } from "mocha";
import { clusterLimits } from "#cluster/drivers";
import { writeSizesOf } from "../../src/runtime/cluster/write-sizes.ts";

const mebibyte = 2 ** 20;

describe("a member's write sizes", () => {
  it("differ among three members, in whatever order each lists them", () => {
    const sizes = [
      writeSizesOf("a", ["a", "b", "c"]),
      writeSizesOf("b", ["b", "c", "a"]),
      writeSizesOf("c", ["c", "b", "a"]),
    ];
    assert.equal(new Set(sizes.map(({ checkpointBytes }) => checkpointBytes)).size, 3);
    assert.equal(new Set(sizes.map(({ bufferBytes }) => bufferBytes)).size, 3);
  });

  it("stay within a quarter of the largest, for listed and unlisted members", () => {
    const peers = Array.from({ length: 20 }, (_, at) => `peer${at}`);
    for (const sizes of peers.flatMap((one) => [writeSizesOf(one, peers), writeSizesOf(one, [])])) {
      const { checkpointBytes, bufferBytes } = sizes;
      assert.ok(Number.isInteger(bufferBytes));
      assert.ok(bufferBytes > 24 * mebibyte && bufferBytes <= 32 * mebibyte);
      assert.ok(checkpointBytes > 3 * mebibyte && checkpointBytes <= clusterLimits.checkpointBytes);
    }
  });
});

import assert from "node:assert/strict";
import { concatBytes } from "@pyralog/chain/base";
import fc from "fast-check";
import { describe, it } from "mocha";
import { encodeFrame, FrameReader } from "../../../src/api/abci/frames.ts";

describe("ABCI frames", () => {
  it("are read as they were written, wherever the stream is cut", () => {
    const body = fc.uint8Array({ maxLength: 300, size: "max" });
    const frames = fc.array(fc.record({ method: fc.integer({ min: 1, max: 21 }), body }));
    fc.assert(
      fc.property(fc.tuple(frames, fc.integer({ min: 1, max: 400 })), ([written, size]) => {
        const stream = concatBytes(written.map(encodeFrame));
        const reader = new FrameReader();
        const read = [];
        for (let at = 0; at < stream.length; at += size) {
          read.push(...reader.push(stream.subarray(at, at + size)));
        }
        assert.deepEqual(
          read,
          written.map((frame) => ({ ...frame })),
        );
      }),
    );
  });

  for (const [what, bytes] of [
    ["a length over the limit", [0xff, 0xff, 0xff, 0xff, 0x07]],
    ["an endless length", [0x80, 0x80, 0x80, 0x80, 0x80]],
    ["an empty message", [0]],
    ["a field that is not a message", [2, 0x10, 0]],
    ["bytes after the field", [3, 0x12, 0, 0]],
  ] as const) {
    it(`refuse ${what}`, () => {
      assert.throws(() => new FrameReader().push(Uint8Array.from(bytes)), {
        code: "FRAME_INVALID",
      });
    });
  }
});

import assert from "node:assert/strict";
import fc from "fast-check";
import { describe, it } from "mocha";
import {
  decodeFrame,
  decodeHistory,
  encodeFrame,
  isStateSyncFrame,
} from "@pyralog/chain/state-sync";
import { createHeight } from "@pyralog/chain/types";
import { encodeFrame as encodeBlockFrame } from "../../src/sync/wire.ts";

const height = createHeight(7n);

describe("frames of state sync", () => {
  it("are told from those of block sync on their stream", () => {
    for (const kind of ["block-request", "no-block", "status"] as const) {
      assert.equal(isStateSyncFrame(encodeBlockFrame({ kind, height, base: height })), false);
    }
    for (const kind of ["snapshots-request", "history-request"] as const) {
      const encoded = encodeFrame({ kind, height });
      assert.ok(isStateSyncFrame(encoded));
      assert.equal(decodeFrame(encoded)?.kind, kind);
    }
  });

  it("are decoded or refused, whatever the bytes", () => {
    fc.assert(
      fc.property(fc.integer({ min: 16, max: 21 }), fc.uint8Array(), (field, bytes) => {
        const frame = Uint8Array.of((field << 3) | 2, 1, bytes.length, ...bytes);
        assert.doesNotThrow(() => [decodeFrame(frame), decodeHistory(bytes)]);
      }),
    );
  });
});

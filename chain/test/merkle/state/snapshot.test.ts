import assert from "node:assert/strict";
import fc from "fast-check";
import { describe, it } from "mocha";
import { createPrng, defined, emptyBytes, finish, hexFromBytes } from "@pyralog/chain/base";
import {
  chunksOfManifest,
  isChunkOf,
  rootOfManifest,
  snapshotLimits,
  writesOfChunk,
  writesOfRestored,
  type SnapshotCut,
} from "@pyralog/chain/merkle";
import { chunkForm } from "../../../src/merkle/state/snapshot/chunk.ts";
import { Fixture, nameOf, put, someWrites } from "../state-model.ts";

interface Cut {
  readonly manifest: Uint8Array;
  readonly chunks: readonly Uint8Array[];
}

function finishCut(cut: SnapshotCut): Cut {
  const chunks: Uint8Array[] = [];
  for (;;) {
    const turn = cut.next();
    if (turn.done === true) return { manifest: turn.value, chunks };
    if (turn.value !== undefined) chunks.push(turn.value.bytes);
  }
}

const cutOf = ({ state, version }: Fixture): SnapshotCut => state.snapshot(version, () => false);

/** Verifies all of it, and loads it. */
function restore({ manifest, chunks }: Cut, version: bigint): Fixture {
  const restored = new Fixture();
  for (const [index, subtree] of chunksOfManifest(manifest).entries()) {
    const chunk = defined(chunks[index], "each subtree has a chunk");
    assert.ok(finish(isChunkOf(chunk, subtree)));
    restored.table.write(writesOfChunk(chunk));
  }
  const root = defined(rootOfManifest(manifest), "a manifest makes a tree");
  const pairs = BigInt(restored.table.entries.size);
  restored.table.write(writesOfRestored({ version, root, pairs }));
  restored.restart();
  return restored;
}

/** Two of them exceed a chunk, so the tree is cut down to the last branch. */
const large = "x".repeat(snapshotLimits.chunkBytesMax / 2);

describe("a snapshot of the state", () => {
  it("restores to the same root and pairs, wherever it is cut", () => {
    const property = fc.property(fc.nat(), fc.nat(3), (seed, count) => {
      const fixture = new Fixture();
      const bulky = Array.from({ length: count }, (_, at) => put(`large ${seed} ${at}`, large));
      const small = someWrites(createPrng(seed), { keys: 20, writes: 6 });
      fixture.commit([put("one", "1"), ...small, ...bulky]);
      const cut = finishCut(cutOf(fixture));
      assert.ok(cut.chunks.length >= count);
      const latest = restore(cut, 1n).state.latest();
      assert.deepEqual(latest.root, fixture.state.latest().root);
      assert.equal([...latest.scan({ prefix: emptyBytes })].length, fixture.model.pairs().length);
    });
    fc.assert(property, { numRuns: 12 });
  });

  it("pins its version while later ones are made, and frees them all afterwards", () => {
    const fixture = new Fixture(2);
    fixture.commit(Array.from({ length: 200 }, (_, at) => put(`key ${at}`, "first")));
    const { root } = fixture.state.latest();
    const cut = cutOf(fixture);
    cut.next();
    const rewrite = (value: string): void =>
      void fixture.commit(Array.from({ length: 200 }, (_, at) => put(`key ${at}`, value)));
    for (const value of ["a", "b", "c", "d"]) rewrite(value);
    assert.deepEqual(restore(finishCut(cut), 1n).state.latest().root, root);
    for (const value of ["e", "f"]) rewrite(value);
    const headers = [...fixture.table.entries.keys()].map(nameOf).filter((n) => /^u .* 0$/.test(n));
    assert.deepEqual(headers.toSorted(), ["u 6 0", "u 7 0"]);
    fixture.restart();
    assert.equal(fixture.state.oldest, 6n);
  });

  it("gives up a version that it has pinned for too long", () => {
    const fixture = new Fixture(2);
    fixture.commit(Array.from({ length: 100 }, (_, at) => put(`key ${at}`, "first")));
    const cut = cutOf(fixture);
    cut.next();
    for (let version = 2n; version <= snapshotLimits.versionsPinnedMax + 3; version++) {
      const staged = finish(fixture.state.stage([], version));
      fixture.table.write(staged.batch);
      fixture.state.commit(staged);
    }
    assert.throws(() => finishCut(cut), { code: "VERSION_EXPIRED" });
  });

  it("refuses a chunk with a pair changed, missing, repeated or moved, and any other bytes", () => {
    const fixture = new Fixture();
    fixture.commit(["a", "b", "c"].map((key) => put(key, `value of ${key}`)));
    const { manifest, chunks } = finishCut(cutOf(fixture));
    const [chunk = emptyBytes] = chunks;
    const subtree = defined(chunksOfManifest(manifest)[0], "there is a chunk");
    const { keys, values } = chunkForm.decode(chunk);
    for (const other of [
      chunkForm.encode({ keys, values: values.toReversed() }),
      chunkForm.encode({ keys: keys.slice(1), values: values.slice(1) }),
      chunkForm.encode({ keys: [...keys, ...keys], values: [...values, ...values] }),
      chunkForm.encode({ keys: keys.toReversed(), values: values.toReversed() }),
      chunkForm.encode({ keys, values: values.slice(1) }),
      chunk.subarray(1),
      emptyBytes,
    ]) {
      assert.equal(finish(isChunkOf(other, subtree)), false, hexFromBytes(other));
    }
  });

  it("has no root if its subtrees do not make one tree", () => {
    for (const depths of [[], [1], [0, 0], [1, 2], [2, 1, 2], [1, 1, 1]]) {
      const entries = depths.flatMap((depth) => [depth, ...new Uint8Array(32).fill(1)]);
      assert.equal(rootOfManifest(Uint8Array.from(entries)), undefined, depths.join());
    }
  });
});

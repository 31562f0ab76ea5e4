import assert from "node:assert/strict";
import fc from "fast-check";
import { describe, it } from "mocha";
import { bytesFromText, compareBytes, concatBytes, defined } from "@pyralog/chain/base";
import {
  hashTree,
  leafOf,
  opensRoot,
  pairHash,
  rootOf,
  saltOf,
  siblingsOf,
  type DataRecord,
  type RecordOpening,
} from "@pyralog/circuits/commitments";
import { fieldOrder } from "@pyralog/circuits/notes";

const prefix = bytesFromText("/a/");
const seed = new Uint8Array(32).fill(7);

function commit(records: readonly DataRecord[]) {
  const scope = { prefix, revision: 12n, count: records.length };
  const salted = records.map((record, index) => ({ ...record, index, salt: saltOf(seed, index) }));
  const leaves = salted.map((record) => leafOf(record, pairHash));
  const nodes: bigint[] = [];
  for (const { position, node } of hashTree(leaves, { ...scope, hash: pairHash })) {
    nodes[position] = node;
  }
  const openings = salted.map((record): RecordOpening => {
    const siblings = siblingsOf({ ...scope, ...record });
    const path = siblings.map((at) => (at === undefined ? 0n : defined(nodes[at], "a node")));
    return { ...scope, ...record, path };
  });
  return { root: rootOf(scope, defined(nodes.at(-1), "a top")), openings };
}

const five = ["", "1", "x".repeat(30), "x".repeat(31), "y".repeat(5000)].map((value, at) => ({
  key: bytesFromText(`/a/${at}`),
  value: bytesFromText(value),
}));

describe("a data commitment", () => {
  it("keeps its format, so that proofs of earlier commitments stay valid", () => {
    assert.equal(
      commit(five).root,
      11569515235734810017255729705278398960519800426318755442977081280407404705930n,
    );
  });

  it("opens at every record, whatever their number and lengths", () => {
    const bytes = fc.uint8Array({ maxLength: 70 });
    const record = fc.record({ key: bytes.map((key) => concatBytes([prefix, key])), value: bytes });
    fc.assert(
      fc.property(fc.array(record, { minLength: 1, maxLength: 18, size: "max" }), (records) => {
        const sorted = records.toSorted((one, other) => compareBytes(one.key, other.key));
        const { root, openings } = commit(sorted);
        assert.ok(openings.every((opening) => opensRoot(opening, root)));
      }),
      { numRuns: 12 },
    );
  });

  it("does not open with a changed record, scope or path", () => {
    const { root, openings } = commit(five);
    for (const opening of openings) {
      const { key, value, index, salt, path } = opening;
      const changes: readonly Partial<RecordOpening>[] = [
        { value: concatBytes([value, Uint8Array.of(0)]) },
        { value: concatBytes([Uint8Array.of(0), value]) },
        { key: concatBytes([key, Uint8Array.of(0)]) },
        { prefix: bytesFromText("/a") },
        { revision: 13n },
        { count: 6 },
        { revision: 11n, count: 2 ** 64 + 5 },
        { index: index ^ 1 },
        { index: index + 8 },
        { index: index + 0.5 },
        { salt: salt + 1n },
        { salt: salt + fieldOrder },
        { path: path.slice(1) },
        { path: path.with(0, 1n) },
        { path: path.map((node) => node + fieldOrder) },
      ];
      for (const change of changes) {
        assert.ok(!opensRoot({ ...opening, ...change }, root), Object.keys(change).join());
      }
    }
  });

  it("does not open at a key outside its prefix", () => {
    const { root, openings } = commit([{ key: bytesFromText("/b/1"), value: seed }]);
    assert.ok(!opensRoot(defined(openings[0], "an opening"), root));
  });
});

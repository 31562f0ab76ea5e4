import assert from "node:assert/strict";
import fc from "fast-check";
import { describe, it } from "mocha";
import { bytesFromText, concatBytes } from "@pyralog/chain/base";
import {
  checkTotal,
  decodeProofFile,
  encodeProofFile,
  holds,
  joinParts,
  loadTotals,
  type TotalFile,
} from "#totals";
import { sized } from "../../../chain/test/sized.ts";
import { recorded, recordedPart, recordedTotal } from "./recorded.ts";

const totals = await loadTotals();
const merged = recordedTotal("merged");

function assertFalse(change: Partial<TotalFile>, message = /not valid/): void {
  const file = { ...merged, ...change };
  assert.throws(() => checkTotal(totals, file), { code: "TOTAL_FALSE", message });
}

describe("a total's proof", () => {
  it("has one size for 2, 3 and 16 chunks and for three organisations, below 200 kB", () => {
    for (const name of ["alice", "bob", "carol", "merged"] as const) {
      const file = recordedTotal(name);
      assert.equal(checkTotal(totals, file).field, "balance");
      assert.equal(file.proof.length, merged.proof.length);
      assert.ok(recorded(name).length <= 200_000);
    }
  });

  it("refuses a changed sum, also one that differs by the modulus", () => {
    for (const step of [1n, -1n, 2n ** 48n, 2n ** 96n, 2n ** 64n - 2n ** 32n + 1n]) {
      assertFalse({ sum: merged.sum + step });
    }
  });

  it("refuses a change to any field of a commitment", () => {
    const [first, ...rest] = merged.entries;
    const { commitment } = first;
    const changes = {
      owner: `${commitment.owner}x`,
      root: rest[0].commitment.root,
      count: commitment.count + 1n,
      prefix: "/",
      revision: 43n,
      signed: commitment.signed === false,
      missing: commitment.missing + 1n,
    };
    for (const [name, value] of Object.entries(changes)) {
      assertFalse({
        entries: [{ ...first, commitment: { ...commitment, [name]: value } }, ...rest],
      });
    }
    for (const change of [{ field: "debt" }, { decimals: 0 }]) {
      const entries = merged.entries.map((each) => ({
        ...each,
        commitment: { ...each.commitment, ...change },
      }));
      assertFalse({ entries });
    }
  });

  it("refuses an organisation that is repeated, left out or moved", () => {
    const [a, b, c] = merged.entries;
    assertFalse({ entries: [a, b, { ...c, commitment: a.commitment }] }, /counted twice/);
    assertFalse({ entries: [b, c].map((entry) => ({ ...entry, depth: 1 })) });
    assertFalse({ entries: [a, c, b] });
    for (const entries of [[], [a], [a, b], [a, b, c, c], [{ ...a, depth: 2 ** 32 - 1 }]]) {
      assertFalse({ entries }, /not those of a merge/);
    }
    const root = new Uint8Array(32).fill(255);
    assertFalse({ entries: [{ ...a, commitment: { ...a.commitment, root } }, b, c] });
  });

  it("holds under the key of its level, and of no other", () => {
    const claims = [
      { ...checkTotal(totals, merged).claim, ...merged },
      recordedPart(1).subtrees[0],
    ];
    for (const claim of claims) {
      const levels = Array.from({ length: 24 }, (_, level) => level);
      const valid = [...levels, 256 + claim.level].filter((level) =>
        holds(totals, { ...claim, level }),
      );
      assert.deepEqual(valid, [claim.level]);
    }
  });

  it("refuses an appended byte, in the proof and in the file", () => {
    for (const byte of [0, 1, 10]) {
      assertFalse({ proof: concatBytes([merged.proof, Uint8Array.of(byte)]) });
    }
    // The last two are valid protobuf: an unknown field, and a field that is set again.
    const again = encodeProofFile({ ...merged, entries: [], proof: new Uint8Array() }).slice(16);
    for (const tail of [[0], [10], [0x78, 1], again]) {
      const content = concatBytes([recorded("merged"), Uint8Array.from(tail)]);
      assert.throws(() => decodeProofFile(content), { code: "TOTAL_FILE_INVALID" });
    }
  });

  it("refuses any flipped bit, and any cut", () => {
    const whole = recorded("merged");
    const places = fc.oneof(fc.nat(400), fc.nat(whole.length - 1));
    fc.assert(
      fc.property(places, fc.nat(7), (at, bit) => {
        for (const content of [whole.with(at, whole[at] ^ (1 << bit)), whole.slice(0, at)]) {
          assert.throws(() => checkTotal(totals, decodeProofFile(content)), {
            code: /^TOTAL_(FALSE|FILE_INVALID)$/,
          });
        }
      }),
      { numRuns: sized({ short: 12, long: 1000 }) },
    );
  });

  it("TOTAL_FILE_INVALID: says what another file is", () => {
    const refusals = [
      [bytesFromText("{}"), /did not write it/],
      [bytesFromText("pyralog-total 1\r\n"), /copied as text/],
      [new Uint8Array(5_000_000), /too large/],
    ] as const;
    for (const [content, message] of refusals) {
      assert.throws(() => decodeProofFile(content), { code: "TOTAL_FILE_INVALID", message });
    }
  });
});

describe("the parts of a commitment", () => {
  const { commitment } = recordedPart(1);
  const [one, two] = [recordedPart(1).subtrees[0], recordedPart(2).subtrees[0]];
  const join = (parts) => joinParts(totals, { commitment, parts });

  it("join in any order to the committed root", () => {
    assert.deepEqual(join([two, one]).digest, commitment.root);
  });

  it("refuse a chunk that is repeated, left out or replaced", () => {
    assert.throws(() => join([one, two, one]), { message: /chunk 1 is in two parts/ });
    assert.throws(() => join([one, one]), { code: "TOTALS_MISMATCH", message: /proves chunk 2/ });
    assert.throws(() => join([one, { ...two, digest: one.digest }]), { code: "TOTAL_FALSE" });
  });
});

import assert from "node:assert/strict";
import fc from "fast-check";
import { describe, it } from "mocha";
import { bytesFromText, hexFromBytes } from "@pyralog/chain/base";
import { sha256 } from "@pyralog/chain/crypto";
import { AccountTree, starkEmptyRoot } from "#accounts";
import {
  encodeStatement,
  provenBitsOf,
  starkFaultOf,
  starkKeyId,
  starkProofBytesMax,
  updatesMax,
  violationsOf,
} from "#stark";
import {
  anAttempt,
  forgeries,
  modulus,
  rowsPerUpdate,
  traceOf,
  type Attempt,
} from "./a-forgery.ts";

function brokenBy(attempt: Attempt): number[] {
  const { statement, trace } = traceOf(attempt);
  const found = violationsOf(statement, { rows: trace, first: 0 });
  // The padding repeats the new balance, and would report a bad limb again.
  const own = found.filter(({ row }) => row < rowsPerUpdate || row === found[0]?.row);
  return [...new Set(own.map(({ constraint }) => constraint))];
}

describe("the STARK's AIR", () => {
  it("accepts a credit and the debit that undoes it, across any carries", () => {
    const limb = fc.oneof(fc.constantFrom(0n, 1n, 2n ** 32n - 1n), fc.bigInt(0n, 2n ** 32n - 1n));
    const balance = fc
      .array(limb, { minLength: 4, maxLength: 4 })
      .map((limbs) => limbs.reduce((sum, each) => (sum << 32n) | each, 0n));
    const property = fc.property(balance, balance, (from, to) => {
      const [mode, amount] =
        to < from ? (["debit", from - to] as const) : (["credit", to - from] as const);
      assert.deepEqual(brokenBy(anAttempt({ mode, amount }, [from, to])), []);
    });
    fc.assert(property, { numRuns: 15 });
    assert.deepEqual(brokenBy(anAttempt({ mode: "drain", amount: 10n }, [10n, 0n])), []);
  });

  for (const [name, { caughtBy, ...attempt }] of Object.entries(forgeries)) {
    it(`refuses ${name}`, () => assert.deepEqual(brokenBy(attempt), caughtBy));
  }

  it("has 128 bits of proven security at every trace length", () => {
    for (let updates = 1; updates <= updatesMax; updates *= 2) {
      assert.equal(provenBitsOf(updates), 128);
    }
  });

  it("refuses public inputs out of range, and oversized proofs, before reading the proof", () => {
    const { claim, statement } = traceOf(anAttempt({ mode: "credit", amount: 1n }, [0n, 1n]));
    const withUpdate = (change: object) => claim.updates.map((one) => ({ ...one, ...change }));
    const changes = [
      { oldRoot: modulus },
      { updates: [] },
      { updates: Array.from({ length: updatesMax + 1 }, () => claim.updates).flat() },
      ...[{ index: 2 ** 21 }, { newTag: modulus << 64n }].map((one) => ({
        updates: withUpdate(one),
      })),
      ...[-1n, 2n ** 128n, 2n ** 160n].map((amount) => ({ updates: withUpdate({ amount }) })),
    ];
    const proof = new Uint8Array(1000);
    for (const change of changes) {
      const changed = encodeStatement({ ...claim, ...change });
      assert.equal(starkFaultOf(changed, proof), "STATEMENT_INVALID");
    }
    assert.equal(starkFaultOf(statement, proof), "PROOF_MALFORMED");
    const oversized = new Uint8Array(starkProofBytesMax + 1);
    assert.equal(starkFaultOf(statement, oversized), "PROOF_TOO_LARGE");
  });

  it("keeps the constants that chains have stored", () => {
    assert.equal(AccountTree.empty("stark").root, starkEmptyRoot);
    assert.equal(hexFromBytes(sha256(bytesFromText("pyralog.rollup.stark.v1"))), starkKeyId);
  });
});

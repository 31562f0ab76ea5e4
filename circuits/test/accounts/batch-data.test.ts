import assert from "node:assert/strict";
import fc from "fast-check";
import { describe, it } from "mocha";
import { bytesFromHex, hexFromBytes } from "@pyralog/chain/base";
import {
  decodeBatch,
  encodeBatch,
  operationBytesMax,
  operationsMax,
  publicInputsOf,
  type BatchStatement,
  type Operation,
} from "@pyralog/circuits/accounts";
import { fieldOrder } from "@pyralog/circuits/notes";
import { aBatch, aDeposit, alice, aTree, bob, codeOf, valueOf } from "./a-rollup.ts";

const index = fc.nat(8 ** 7 - 1);
const amount = fc.bigInt({ min: 0n, max: 2n ** 128n - 1n });
const fee = fc.bigInt({ min: 0n, max: 2n ** 64n - 1n });
const element = fc.bigInt({ min: 0n, max: fieldOrder - 1n });
const opens = fc.option(fc.uint8Array({ minLength: 20, maxLength: 20 }), { nil: undefined });
const operation: fc.Arbitrary<Operation> = fc
  .oneof(
    fc.record({ kind: fc.constant("deposit"), to: index, opens, amount, keyHash: element }),
    fc.record({ kind: fc.constant("transfer"), from: index, to: index, opens, amount, fee }),
    fc.record({ kind: fc.constant("withdrawal"), from: index, amount, fee }),
    fc.record({ kind: fc.constant("forcedExit"), from: index, amount }),
    fc.record({ kind: fc.constant("commitment"), from: index, fee, dataRoot: element }),
  )
  .map((fields) => ({ ...fields }));

describe("batch data", () => {
  it("keeps its format", () => {
    const data = encodeBatch([
      { kind: "transfer", from: 1, to: 2, opens: undefined, amount: 256n, fee: 0n },
    ]);
    assert.equal(hexFromBytes(data), "0200000100000202010000");
  });

  it("decodes to what was encoded, within the stated size", () => {
    fc.assert(
      fc.property(fc.array(operation, { minLength: 1 }), (operations) => {
        const data = encodeBatch(operations);
        assert.deepEqual(valueOf(decodeBatch(data)), operations);
        assert.ok(data.length <= operations.length * operationBytesMax);
      }),
    );
  });

  const malformed = {
    "no operation": "",
    padding: "00",
    "an unknown kind": "0600000100",
    "a truncated operation": "04000001",
    "a trailing byte": "040000010000",
    "a leading zero": "04000001020001",
    "an exit that opens an account": "8400000100",
    "an index beyond the tree": "0420000000",
    "an amount of 2^128": `040000011101${"00".repeat(16)}`,
    "a fee of 2^64": `03000001000901${"00".repeat(8)}`,
    "a root outside the field": `0500000100${fieldOrder.toString(16)}`,
    "too many operations": "0400000100".repeat(operationsMax + 1),
  };
  for (const [name, hex] of Object.entries(malformed)) {
    it(`is refused with ${name}`, () => {
      assert.equal(codeOf(decodeBatch(bytesFromHex(hex))), "BATCH_DATA_INVALID");
    });
  }

  it("gives other public inputs when any part of the statement changes", () => {
    const batch = aBatch(aTree([]), [aDeposit(alice, 5n)]);
    assert.deepEqual(valueOf(publicInputsOf(batch)), batch.publicInputs);
    const changes: readonly Partial<BatchStatement>[] = [
      { domain: 1n },
      { number: 2n },
      { beneficiary: bob.owner },
      { oldRoot: 1n },
      { newRoot: 1n },
      { dataHash: 1n },
      { data: aBatch(aTree([]), [aDeposit(alice, 6n)]).data },
    ];
    for (const change of changes) {
      assert.notDeepEqual(valueOf(publicInputsOf({ ...batch, ...change })), batch.publicInputs);
    }
    const aliased = { ...batch, newRoot: batch.newRoot + fieldOrder };
    assert.equal(codeOf(publicInputsOf(aliased)), "BATCH_DATA_INVALID");
  });
});

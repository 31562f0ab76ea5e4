import assert from "node:assert/strict";
import { describe, it } from "mocha";
import { hexFromBytes } from "@pyralog/chain/base";
import { addressOf, keysFromSecret } from "@pyralog/circuits/notes";
import { loadNoteCipher } from "#keys";
import { buildSplit, emptyScan } from "#shield";

describe("the outputs that a wallet makes", () => {
  it("share no ephemeral key and no commitment, among 10,000 for the same payment", async () => {
    const [keys, cipher] = [keysFromSecret(new Uint8Array(32).fill(1)), await loadNoteCipher()];
    const note = { to: addressOf(keys, cipher), amount: 1n, memo: "" };
    const parties = { chainId: "test", sender: new Uint8Array(20), receiver: new Uint8Array(0) };
    const sums = { enters: 2n, leaves: 0n, fee: 0n };
    const transfer = { ...parties, ...sums, spent: [], made: [note, note] as const };
    const outputs = Array.from({ length: 5_000 }).flatMap(
      () => buildSplit(transfer, { keys, cipher, scan: emptyScan }).outputs,
    );
    const ephemeralKeys = outputs.map(({ ciphertext }) => hexFromBytes(ciphertext.subarray(0, 32)));
    assert.equal(new Set(ephemeralKeys).size, 10_000);
    assert.equal(new Set(outputs.map(({ commitment }) => commitment)).size, 10_000);
  });
});

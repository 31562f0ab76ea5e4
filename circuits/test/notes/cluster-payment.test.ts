import assert from "node:assert/strict";
import { describe, it } from "mocha";
import { bech32FromBytes } from "@pyralog/chain/crypto";
import { loadNoteCipher } from "@pyralog/node/io";
import * as notes from "#notes";

const cipher = await loadNoteCipher();
const bytes = (length, fill) => new Uint8Array(length).fill(fill);
const [seller, buyer] = [1, 2].map((fill) => notes.keysFromSecret(bytes(32, fill)));
const [payee, own] = [seller, buyer].map((keys) => notes.addressOf(keys, cipher));
const [cluster, ephemeralSecret, asset] = [bytes(20, 3), bytes(32, 4), notes.assetOfCoin];
const memoFor = (operator) =>
  notes.memoForCluster(bech32FromBytes({ prefix: "pyrvaloper", bytes: operator }));

function anOutput(change = {}) {
  const note = { asset, amount: 5n, blinding: 6n, memo: memoFor(cluster), to: payee };
  return notes.sealOutput({ ...note, ephemeralSecret, ...change }, { ...buyer, cipher });
}

function amountIn(output, change = {}) {
  const rest = anOutput({ to: own, ephemeralSecret: bytes(32, 9) });
  const outputs = [rest, output].map(({ commitment, ciphertext }) => ({
    commitment: notes.bytesFromField(commitment),
    ciphertext,
  }));
  const disclosure = { payee: notes.bytesFromAddress(payee), ephemeralSecret, ...change };
  return notes.amountDisclosed(disclosure, { outputs, cluster, cipher });
}

describe("a payment that is disclosed to a cluster", () => {
  it("has the amount that the payee finds", () => {
    const output = anOutput();
    const found = notes.openReceived(output, { key: seller, cipher, asset });
    assert.deepEqual([amountIn(output), found?.amount], [5n, 5n]);
  });

  it("does not count if the payee could not find or spend it, or it is for another cluster", () => {
    const outputs = [
      anOutput({ to: { ...payee, owner: own.owner } }),
      anOutput({ to: { ...payee, encryptionKey: own.encryptionKey } }),
      { ...anOutput({ amount: 500n }), commitment: anOutput().commitment },
      { ...anOutput(), ciphertext: anOutput().ciphertext.with(0, 0) },
      anOutput({ memo: memoFor(bytes(20, 7)) }),
      anOutput({ memo: notes.memoForCluster("nobody") }),
      anOutput({ memo: "" }),
    ];
    for (const output of outputs) assert.equal(amountIn(output), undefined);
  });

  it("does not count if the disclosure is malformed", () => {
    const changes = [0, 31, 32, 64, 65].flatMap((length) =>
      [0, 0xff].flatMap((fill) => [
        { payee: bytes(length, fill) },
        { ephemeralSecret: bytes(length, fill) },
      ]),
    );
    for (const change of changes) assert.equal(amountIn(anOutput(), change), undefined);
  });
});

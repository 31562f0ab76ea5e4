import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import fc from "fast-check";
import { before, describe, it } from "mocha";
import { bytesFromHex, hexFromBytes, createPrng } from "@pyralog/chain/base";
import {
  addressFromText,
  addressOf,
  assetOfCoin,
  checkReceipt,
  ciphertextBytes,
  commitmentOf,
  createPortableNoteCipher,
  fieldOrder,
  keysFromSecret,
  memoBytesMax,
  openReceived,
  openSent,
  ownerOf,
  receiptFromText,
  sealOutput,
  textFromAddress,
  textFromReceipt,
  textFromViewingKey,
  viewingKeyFromText,
  type NoteCipher,
  type Output,
} from "@pyralog/circuits/notes";
import { loadNoteCipher } from "@pyralog/sdk/keys";
import sodium from "libsodium-wrappers";

const prng = createPrng(1);

const asset = assetOfCoin;
const alice = keysFromSecret(new Uint8Array(32).fill(1));
const bob = keysFromSecret(new Uint8Array(32).fill(2));
const carol = keysFromSecret(new Uint8Array(32).fill(3));

/** Every encoding of the points of order 2, 4 and 8, on Curve25519 and on its twist. */
const lowOrderKeys = [
  "00".repeat(32),
  `01${"00".repeat(31)}`,
  "e0eb7a7c3b41b8ae1656e3faf19fc46ada098deb9c32b1fd866205165f49b800",
  "5f9c95bca3508c24b1d0b1559c83ef5b04445cc4581c8e86d8224eddd09f1157",
  // p - 1, p and p + 1
  ...["ec", "ed", "ee"].map((lowest) => `${lowest}${"ff".repeat(30)}7f`),
]
  .map(bytesFromHex)
  .flatMap((key) => [key, withTopBit(key)]);

/** The same point: X25519 ignores this bit (RFC 7748 §5). */
function withTopBit(key: Uint8Array): Uint8Array {
  return key.map((byte, index) => (index === 31 ? byte | 0x80 : byte));
}

describe("encrypted notes", () => {
  let cipher: NoteCipher;
  let portable: NoteCipher;

  before(async () => {
    await sodium.ready;
    cipher = await loadNoteCipher();
    portable = createPortableNoteCipher(sodium);
  });

  const aPayment = (changes = {}, by = cipher): Output =>
    sealOutput(
      {
        asset,
        amount: 5n,
        blinding: 7n,
        memo: "for the cake",
        to: addressOf(bob, by),
        ephemeralSecret: prng.bytes(32),
        ...changes,
      },
      { outgoingKey: alice.outgoingKey, cipher: by },
    );

  it("agree on a secret as RFC 7748 says, native and portable", () => {
    for (const each of [cipher, portable]) {
      const secretKey = bytesFromHex(
        "a546e36bf0527c9d3b16154b82465edd62144c0ac1fc5a18506a2244ba449ac4",
      );
      const publicKey = bytesFromHex(
        "e6db6867583030db3594c1a424b15f7c726624ec26b3353b10a903a6d0ab1c4c",
      );
      const shared = "c3da55379de9c6908e94ea4df28d084f32eccf03491c71f754b4075577a28552";
      assert.equal(hexFromBytes(each.agree(secretKey, publicKey) ?? assert.fail()), shared);
      assert.equal(each.agree(secretKey, new Uint8Array(32)), undefined);
    }
  });

  it("open for receiver and sender, with either library, and for nobody else", () => {
    for (const [maker, reader] of [
      [cipher, portable],
      [portable, cipher],
    ] as const) {
      const output = aPayment({}, maker);
      assert.equal(output.ciphertext.length, ciphertextBytes);
      const [by, held] = [
        { cipher: reader, asset },
        { asset, amount: 5n, owner: bob.owner },
      ];
      const note = { ...held, blinding: 7n, memo: "for the cake" };
      assert.deepEqual(openReceived(output, { ...by, key: bob }), note);
      const sent = openSent(output, { ...by, outgoingKey: alice.outgoingKey });
      assert.deepEqual(sent?.to, addressOf(bob, reader));
      assert.equal(sent?.memo, note.memo);
      for (const other of [alice, carol]) {
        assert.equal(openReceived(output, { ...by, key: other }), undefined);
      }
      for (const { outgoingKey } of [bob, carol]) {
        assert.equal(openSent(output, { ...by, outgoingKey }), undefined);
      }
    }
  });

  it("are dropped where the commitment holds something else", () => {
    const output = aPayment();
    const commitment = commitmentOf({ asset, amount: 6n, owner: bob.owner, blinding: 7n });
    const by = { cipher, asset, key: bob };
    assert.equal(openReceived({ ...output, commitment }, by), undefined);
    assert.equal(openReceived(output, { ...by, asset: 2n }), undefined);
  });

  it("are dropped when a byte of the part is changed, or the length", () => {
    const { commitment, ciphertext } = aPayment();
    const by = { cipher, asset, key: bob };
    for (const at of [0, 32, 48, 560, 608]) {
      const changed = ciphertext.map((byte, index) => (index === at ? byte ^ 1 : byte));
      assert.equal(openReceived({ commitment, ciphertext: changed }, by), undefined, String(at));
    }
    for (const length of [0, 31, 40, ciphertextBytes - 1]) {
      const cut = ciphertext.slice(0, length);
      assert.equal(openReceived({ commitment, ciphertext: cut }, by), undefined);
      const { outgoingKey } = alice;
      assert.equal(
        openSent({ commitment, ciphertext: cut }, { cipher, asset, outgoingKey }),
        undefined,
      );
    }
  });

  it("carry any memo of up to 512 bytes, and refuse longer ones", () => {
    const by = { cipher, asset, key: bob };
    fc.assert(
      fc.property(fc.string({ unit: "grapheme", maxLength: 60 }), (memo) => {
        fc.pre(Buffer.byteLength(memo) <= memoBytesMax && !memo.endsWith("\0"));
        assert.equal(openReceived(aPayment({ memo }), by)?.memo, memo);
      }),
      { numRuns: 30 },
    );
    assert.equal(openReceived(aPayment({ memo: "x".repeat(512) }), by)?.memo.length, 512);
    assert.throws(() => aPayment({ memo: "é".repeat(257) }), { code: "MEMO_TOO_LONG" });
    const to = { owner: 1n, encryptionKey: new Uint8Array(32) };
    assert.throws(() => aPayment({ to }), { code: "SHIELDED_ADDRESS_INVALID" });
  });

  it("prove one payment to a third party, and no other", () => {
    const output = aPayment();
    const sent = openSent(output, { cipher, asset, outgoingKey: alice.outgoingKey });
    assert.ok(sent !== undefined);
    const text = textFromReceipt({ ...sent, position: 9n }, "pyr");
    const receipt = receiptFromText(text, "pyr");
    assert.equal(receipt.position, 9n);
    assert.equal(checkReceipt(receipt, { output, cipher, asset })?.amount, 5n);
    assert.equal(checkReceipt(receipt, { output: aPayment(), cipher, asset }), undefined);
    const others = { ...receipt, to: addressOf(carol, cipher) };
    assert.equal(checkReceipt(others, { output, cipher, asset }), undefined);
  });

  it("open for the receiver whenever a receipt confirms them, whatever the sender wrote", () => {
    const [to, by] = [addressOf(bob, cipher), { cipher, asset }];
    const secrets = [4, 5].map((byte) => new Uint8Array(32).fill(byte));
    const keys = secrets.map((secret) => cipher.publicKeyOf(secret));
    const { owner, encryptionKey } = addressOf(carol, cipher);
    const receivers = [to, { ...to, owner }, { ...to, encryptionKey }];
    const outputs = [...keys, ...keys.map(withTopBit), ...lowOrderKeys].flatMap((written) =>
      secrets.flatMap((ephemeralSecret) =>
        receivers.map((receiver) =>
          aPayment({ to: receiver, ephemeralSecret }, { ...cipher, publicKeyOf: () => written }),
        ),
      ),
    );
    let confirmed = 0;
    for (const output of outputs) {
      const received = openReceived(output, { ...by, key: bob });
      for (const ephemeralSecret of secrets) {
        const shown = checkReceipt({ position: 0n, to, ephemeralSecret }, { ...by, output });
        if (shown === undefined) continue;
        assert.deepEqual(shown, { ...received, to, ephemeralSecret });
        confirmed++;
      }
    }
    assert.equal(confirmed, secrets.length, "each secret made one honest payment");
  });

  it("refuse every key of low order, in an address, a ciphertext and a receipt", () => {
    const ephemeralSecret = new Uint8Array(32).fill(4);
    for (const each of [cipher, portable]) {
      const by = { cipher: each, asset };
      // With such a key every secret comes to zero, so anybody could read the note.
      const careless = { ...each, agree: () => new Uint8Array(32) };
      for (const key of lowOrderKeys) {
        const to = { owner: bob.owner, encryptionKey: key };
        assert.throws(() => aPayment({ to }, each), { code: "SHIELDED_ADDRESS_INVALID" });
        const readable = aPayment({}, { ...careless, publicKeyOf: () => key });
        assert.equal(openReceived(readable, { ...by, key: bob }), undefined);
        const output = aPayment({ to, ephemeralSecret }, careless);
        const receipt = { position: 0n, to, ephemeralSecret };
        assert.equal(checkReceipt(receipt, { ...by, output }), undefined);
      }
    }
  });
});

describe("shielded keys", () => {
  it("derive from one secret key, and all differ", () => {
    const { owner, spendKey, nullifyingKey, incomingKey, outgoingKey } = alice;
    assert.equal(owner, ownerOf({ spendKey, nullifyingKey }));
    const secrets = [spendKey, nullifyingKey, ...[incomingKey, outgoingKey].map(hexFromBytes)];
    assert.equal(new Set(secrets.map(String)).size, 4);
    assert.ok(spendKey < fieldOrder && nullifyingKey < fieldOrder);
    // Changing this derivation would make every user's notes unspendable.
    const hash = createHash("sha256")
      .update([owner, ...secrets].join())
      .digest("hex");
    assert.equal(hash, "954c0ac0388c3e16e92f28536b6a6d979d85925873579d8f3deefb5ef55feb18");
  });

  it("round-trip as text, and refuse another chain's and mistyped ones", async () => {
    const address = addressOf(alice, await loadNoteCipher());
    const { spendKey: _, ...view } = alice;
    const cases = [
      [textFromAddress(address, "pyr"), addressFromText, address, "SHIELDED_ADDRESS_INVALID"],
      [textFromViewingKey(alice, "pyr"), viewingKeyFromText, view, "VIEWING_KEY_INVALID"],
    ] as const;
    for (const [text, read, value, code] of cases) {
      assert.deepEqual(read(text, "pyr"), value);
      assert.deepEqual(read(text.toUpperCase(), "pyr"), value);
      const mistyped = text.replace(/.$/, (last) => (last === "q" ? "p" : "q"));
      for (const wrong of [mistyped, text.slice(0, -1), "", "pyr1qqqq"]) {
        assert.throws(() => read(wrong, "pyr"), { code });
      }
      assert.throws(() => read(text, "other"), { code });
    }
    assert.throws(() => receiptFromText(textFromAddress(address, "pyr"), "pyr"), {
      code: "RECEIPT_INVALID",
    });
    const beyond = textFromAddress({ ...address, owner: fieldOrder }, "pyr");
    assert.throws(() => addressFromText(beyond, "pyr"), { code: "SHIELDED_ADDRESS_INVALID" });
  });
});

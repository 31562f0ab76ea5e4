import assert from "node:assert/strict";
import { createCipheriv, pbkdf2Sync } from "node:crypto";
import { scrypt } from "@noble/hashes/scrypt.js";
import { describe, it } from "mocha";
import { concatBytes, hexFromBytes } from "@pyralog/chain/base";
import { keccak256 } from "@pyralog/chain/crypto";
import { decryptKey } from "#files";

const password = "correct horse";
const secretKey = Uint8Array.from({ length: 32 }, (_, index) => index);
const [salt, iv] = [new Uint8Array(32).fill(5), new Uint8Array(16).fill(6)];

type Parameters =
  | { readonly n: number; readonly r: number; readonly p: number; readonly dklen: number }
  | { readonly c: number; readonly prf: string; readonly dklen: number };

/** The `crypto` section, derived at the full length that it states. */
function aSection(
  parameters: Parameters,
  { cipher = "aes-128-ctr", secret = secretKey } = {},
): Readonly<Record<string, unknown>> {
  const { dklen: dkLen } = parameters;
  const derived =
    "c" in parameters
      ? pbkdf2Sync(password, salt, parameters.c, dkLen, parameters.prf.slice("hmac-".length))
      : scrypt(password, salt, { N: parameters.n, r: parameters.r, p: parameters.p, dkLen });
  const aes = createCipheriv(cipher, derived.subarray(0, 16), iv);
  const ciphertext = concatBytes([aes.update(secret), aes.final()]);
  return {
    cipher,
    cipherparams: { iv: hexFromBytes(iv) },
    ciphertext: hexFromBytes(ciphertext),
    kdf: "c" in parameters ? "pbkdf2" : "scrypt",
    kdfparams: { ...parameters, salt: hexFromBytes(salt) },
    mac: hexFromBytes(keccak256(concatBytes([derived.subarray(16, 32), ciphertext]))),
  };
}

const cheap = { n: 2, r: 8, p: 1, dklen: 32 };
const open = (fields: object): Promise<unknown> =>
  decryptKey(JSON.stringify({ version: 3, ...fields }), password);
const withParameters = (kdfparams: object, kdf = "scrypt"): object => ({
  crypto: { ...aSection(cheap), kdf, kdfparams },
});

describe("Web3 Secret Storage", () => {
  it("opens every derivation and cipher, without an address", async () => {
    const sections = [
      aSection({ n: 2 ** 16, r: 1, p: 1, dklen: 32 }),
      aSection({ n: 16, r: 3, p: 40, dklen: 32 }),
      aSection({ ...cheap, dklen: 48 }),
      aSection({ c: 3, prf: "hmac-sha256", dklen: 100 }),
      aSection({ c: 3, prf: "hmac-sha512", dklen: 32 }),
      aSection(cheap, { cipher: "aes-128-cbc" }),
      aSection(cheap, { secret: secretKey.slice(1) }),
    ];
    for (const crypto of sections) assert.deepEqual(await open({ crypto }), { secretKey });
    assert.deepEqual(await open({ Crypto: aSection(cheap), id: "x", meta: {} }), { secretKey });
  });

  it("names the field that is wrong, or the limit that is passed", async () => {
    const crypto = aSection(cheap);
    const cases = [
      [{ crypto, address: "11".repeat(20) }, /its address is not that of the key/],
      [{ crypto: { ...crypto, mac: "zz" } }, /crypto\.mac must be bytes/],
      [{ crypto: { ...crypto, kdf: "argon2" } }, /crypto\.kdf must be scrypt or pbkdf2/],
      [withParameters({ ...cheap, n: 3 }), /kdfparams\.n must be a power of two/],
      [withParameters({ ...cheap, dklen: 16 }), /dklen must be a whole number of at least 32/],
      [withParameters({ ...cheap, n: 2 ** 21 }), /n × r is 16777216, and the limit is 8388608/],
      [withParameters({ ...cheap, n: 2 ** 18, p: 65 }), /n × r × p is/],
      [withParameters({ ...cheap, p: 2 ** 18 }), /r × p is/],
      [withParameters({ c: 10_000_001 }, "pbkdf2"), /c is 10000001/],
    ] as const;
    for (const [fields, message] of cases) {
      await assert.rejects(open(fields), { code: "KEY_FILE_INVALID", message });
    }
  });
});

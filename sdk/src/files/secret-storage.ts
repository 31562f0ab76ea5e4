/**
 * Reads Web3 Secret Storage v3, whoever wrote it. The parameters are checked against the cost
 * limits before any key is derived. Fields that the format does not define belong to other wallets.
 */
import { createDecipheriv, pbkdf2, scrypt } from "node:crypto";
import { promisify } from "node:util";
import { concatBytes, equalBytes } from "@pyralog/chain/base";
import { keccak256 } from "@pyralog/chain/crypto";
import { KeystoreError } from "#keys";

export interface ScryptCost {
  readonly N: number;
  readonly r: number;
  readonly p: number;
}

type Derivation =
  | ({ readonly kind: "scrypt" } & ScryptCost)
  | { readonly kind: "pbkdf2"; readonly rounds: number; readonly digest: string };

export interface EncryptedKey {
  readonly derivation: Derivation;
  readonly salt: Uint8Array;
  readonly cipher: string;
  readonly iv: Uint8Array;
  readonly ciphertext: Uint8Array;
  readonly mac: Uint8Array;
}

const costLimits = {
  /** N × r, which takes 128 bytes each: 1 GiB. */
  blocksMax: 2 ** 23,
  /** N × r × p: 64 times geth's standard. */
  workMax: 2 ** 27,
  /** r × p, which takes 128 bytes each too. */
  laneBlocksMax: 2 ** 20,
  roundsMax: 10_000_000,
} as const;
const memoryBytesMax = 2 ** 31;
/** Both derivations end in PBKDF2, whose first bytes do not depend on `dklen`. */
const derivedBytes = 64;
const secretBytes = 32;

/** @throws KeystoreError `KEY_FILE_INVALID` */
export function encryptedKeyFrom(json: unknown): EncryptedKey {
  if (fieldAt(json, "crypto") === undefined) throw fileInvalid("it has no field crypto");
  const derivation = derivationFrom(json);
  integerAt(json, { path: "crypto.kdfparams.dklen", min: 32 });
  return {
    derivation,
    salt: bytesAt(json, "crypto.kdfparams.salt"),
    cipher: choiceAt(json, { path: "crypto.cipher", choices: ["aes-128-ctr", "aes-128-cbc"] }),
    iv: sizedAt(json, { path: "crypto.cipherparams.iv", length: 16 }),
    ciphertext: bytesAt(json, "crypto.ciphertext"),
    mac: sizedAt(json, { path: "crypto.mac", length: 32 }),
  };
}

/** Returns undefined for a wrong password. `spare` is derived key material that ethers uses. */
export async function decryptWith(
  key: EncryptedKey,
  password: Uint8Array,
): Promise<{ readonly secretKey: Uint8Array; readonly spare: Uint8Array } | undefined> {
  const derived = await derive(key, password);
  const mac = keccak256(concatBytes([derived.subarray(16, 32), key.ciphertext]));
  if (!equalBytes(mac, key.mac)) return undefined;
  const secret = decipher(key, derived.subarray(0, 16));
  if (secret.length > secretBytes) throw fileInvalid("it holds more than a 32-byte secret key");
  // Early versions of geth left out leading zeros.
  const secretKey = concatBytes([new Uint8Array(secretBytes - secret.length), secret]);
  return { secretKey, spare: derived.subarray(32) };
}

/** @throws KeystoreError `KEY_FILE_INVALID` */
export function decipher(
  { cipher, iv, ciphertext }: Pick<EncryptedKey, "cipher" | "iv" | "ciphertext">,
  key: Uint8Array,
): Uint8Array {
  try {
    const aes = createDecipheriv(cipher, key, iv);
    return concatBytes([aes.update(ciphertext), aes.final()]);
  } catch (error) {
    throw fileInvalid("it cannot be decrypted", error);
  }
}

async function derive(
  { derivation, salt }: EncryptedKey,
  password: Uint8Array,
): Promise<Uint8Array> {
  if (derivation.kind === "scrypt") {
    return deriveScrypt(derivation, { password, salt, length: derivedBytes });
  }
  const { rounds, digest } = derivation;
  return new Uint8Array(await promisify(pbkdf2)(password, salt, rounds, derivedBytes, digest));
}

export async function deriveScrypt(
  { N, r, p }: ScryptCost,
  input: { readonly password: Uint8Array; readonly salt: Uint8Array; readonly length: number },
): Promise<Uint8Array> {
  const { password, salt, length } = input;
  const options = { N, r, p, maxmem: memoryBytesMax };
  // OpenSSL demands N < 2^(16 r), as RFC 7914 does; the format's own example has 2^18 with r = 1.
  if (N >= 2 ** (16 * r)) {
    const { scryptAsync } = await import("@noble/hashes/scrypt.js");
    return scryptAsync(password, salt, { ...options, dkLen: length });
  }
  return new Promise((resolve, reject) => {
    scrypt(password, salt, length, options, (...[error, key]) => {
      if (error === null) resolve(new Uint8Array(key));
      else reject(error);
    });
  });
}

function derivationFrom(json: unknown): Derivation {
  const parameter = (name: string): number =>
    integerAt(json, { path: `crypto.kdfparams.${name}`, min: name === "n" ? 2 : 1 });
  if (choiceAt(json, { path: "crypto.kdf", choices: ["scrypt", "pbkdf2"] }) === "pbkdf2") {
    const rounds = parameter("c");
    assertAffordable("c", { cost: rounds, limit: costLimits.roundsMax });
    const choices = ["hmac-sha256", "hmac-sha512"];
    const prf = choiceAt(json, { path: "crypto.kdfparams.prf", choices });
    return { kind: "pbkdf2", rounds, digest: prf.slice("hmac-".length) };
  }
  const [N, r, p] = [parameter("n"), parameter("r"), parameter("p")];
  assertAffordable("n × r", { cost: N * r, limit: costLimits.blocksMax });
  assertAffordable("n × r × p", { cost: N * r * p, limit: costLimits.workMax });
  assertAffordable("r × p", { cost: r * p, limit: costLimits.laneBlocksMax });
  if ((N & (N - 1)) !== 0) throw fileInvalid("crypto.kdfparams.n must be a power of two");
  return { kind: "scrypt", N, r, p };
}

function assertAffordable(
  what: string,
  of: { readonly cost: number; readonly limit: number },
): void {
  if (of.cost <= of.limit) return;
  throw new KeystoreError({
    code: "KEY_FILE_INVALID",
    message:
      `the key file costs too much to open: ${what} is ${of.cost}, and the limit is ${of.limit}; ` +
      "export it again with cheaper parameters, or import its secret key with --private-key",
  });
}

/** Names match in any case, as in geth and ethers, which writes `Crypto`. */
export function fieldAt(json: unknown, path: string): unknown {
  let inner = json;
  for (const name of path.toLowerCase().split(".")) {
    const entries = typeof inner === "object" && inner !== null ? Object.entries(inner) : [];
    inner = entries.find(([key]) => key.toLowerCase() === name)?.[1] ?? undefined;
  }
  return inner;
}

/** @throws KeystoreError `KEY_FILE_INVALID` */
export function bytesAt(json: unknown, path: string): Uint8Array {
  const text = fieldAt(json, path);
  const digits = typeof text === "string" ? text.replace(/^0x/i, "") : "!";
  const bytes = new Uint8Array(Buffer.from(digits, "hex"));
  if (2 * bytes.length === digits.length) return bytes;
  throw fileInvalid(`${path} must be bytes in hexadecimal`);
}

function sizedAt(
  json: unknown,
  field: { readonly path: string; readonly length: number },
): Uint8Array {
  const bytes = bytesAt(json, field.path);
  if (bytes.length === field.length) return bytes;
  throw fileInvalid(`${field.path} must have ${field.length} bytes`);
}

function integerAt(json: unknown, field: { readonly path: string; readonly min: number }): number {
  const value = fieldAt(json, field.path);
  const number = typeof value === "string" && /^\d+$/.test(value) ? Number(value) : value;
  if (typeof number === "number" && Number.isInteger(number) && number >= field.min) return number;
  throw fileInvalid(`${field.path} must be a whole number of at least ${field.min}`);
}

function choiceAt(
  json: unknown,
  { path, choices }: { readonly path: string; readonly choices: readonly string[] },
): string {
  const value = fieldAt(json, path);
  if (typeof value === "string" && choices.includes(value.toLowerCase()))
    return value.toLowerCase();
  throw fileInvalid(`${path} must be ${choices.join(" or ")}`);
}

export function fileInvalid(reason: string, cause?: unknown): KeystoreError {
  return new KeystoreError({
    code: "KEY_FILE_INVALID",
    message: `the file is no key in Web3 Secret Storage v3: ${reason}`,
    cause,
  });
}

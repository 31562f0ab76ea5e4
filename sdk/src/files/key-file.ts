/** Decrypts a key file in Web3 Secret Storage v3. */
import { bytesFromText, equalBytes } from "@pyralog/chain/base";
import { entropyToMnemonic } from "@scure/bip39";
import { wordlist } from "@scure/bip39/wordlists/english.js";
import {
  accountFromPhrase,
  accountFromSecretKey,
  KeystoreError,
  loadCrypto,
  phrasePath,
  type Phrase,
} from "#keys";
import {
  bytesAt,
  decipher,
  decryptWith,
  encryptedKeyFrom,
  fieldAt,
  fileInvalid,
} from "./secret-storage.ts";

export interface SecretPart {
  readonly secretKey: Uint8Array;
  /** Present if the key was derived from a mnemonic. */
  readonly phrase?: Phrase;
}

/** Tries the passwords in order. @throws KeystoreError `PASSWORD_WRONG`, `KEY_FILE_INVALID` */
export async function decryptKey(
  text: string,
  password: string | readonly string[],
): Promise<SecretPart> {
  const json = keyJson(text);
  const encrypted = encryptedKeyFrom(json);
  const passwords = typeof password === "string" ? [password] : password;
  for (const spelling of new Set(passwords.flatMap(spellingsOf))) {
    const opened = await decryptWith(encrypted, bytesFromText(spelling));
    if (opened === undefined) continue;
    const { secretKey, spare } = opened;
    await assertAddress(json, secretKey);
    const phrase = phraseIn(json, spare);
    if (phrase === undefined) return { secretKey };
    // Another wallet's mnemonic may use another language or a passphrase. Drop it unless it
    // restores this very key.
    const restored = await accountFromPhrase(phrase, await loadCrypto());
    return equalBytes(restored.secretKey, secretKey) ? { secretKey, phrase } : { secretKey };
  }
  throw new KeystoreError({
    code: "PASSWORD_WRONG",
    message: "the password does not open this key; try again",
  });
}

/** The MAC does not cover the IV, so a damaged one shows only here. The address is optional. */
async function assertAddress(json: Json, secretKey: Uint8Array): Promise<void> {
  const { address } = accountFromSecretKey(secretKey, await loadCrypto());
  if ((fieldAt(json, "address") ?? "") === "") return;
  if (equalBytes(bytesAt(json, "address"), address)) return;
  throw fileInvalid("its address is not that of the key in it");
}

/** The mnemonic that ethers keeps beside a key, if it has this wallet's derivation path. */
function phraseIn(json: Json, key: Uint8Array): Phrase | undefined {
  const path = fieldAt(json, "x-ethers.path") ?? phrasePath(0);
  if (fieldAt(json, "x-ethers.version") !== "0.1" || typeof path !== "string") return undefined;
  const index = /^m\/44'\/60'\/0'\/0\/(\d+)$/.exec(path)?.[1];
  const iv = bytesAt(json, "x-ethers.mnemonicCounter");
  const ciphertext = bytesAt(json, "x-ethers.mnemonicCiphertext");
  if (index === undefined || ![16, 20, 24, 28, 32].includes(ciphertext.length)) return undefined;
  const entropy = decipher({ cipher: "aes-256-ctr", iv, ciphertext }, key);
  return { words: entropyToMnemonic(entropy, wordlist), index: Number(index) };
}

/**
 * Candidate Unicode forms of a password. This wallet and ethers normalise to NFKC; geth and
 * ethereumjs-wallet use it as typed, which differs between keyboards.
 */
function spellingsOf(password: string): readonly string[] {
  return [
    password.normalize("NFKC"),
    password,
    password.normalize("NFC"),
    password.normalize("NFD"),
  ];
}

type Json = Readonly<Record<string, unknown>>;

export function keyJson(text: string): Json {
  try {
    const json = asRecord(JSON.parse(text));
    const version = fieldAt(json, "version");
    if (version === 3 || version === "3") return json;
  } catch (error) {
    throw fileInvalid("it is not JSON", error);
  }
  throw fileInvalid("it is not of version 3");
}

export function asRecord(value: unknown): Json {
  return isRecord(value) ? value : {};
}

function isRecord(value: unknown): value is Json {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

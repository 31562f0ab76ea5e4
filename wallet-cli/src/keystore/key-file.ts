/** A key file in Web3 Secret Storage v3, with public data in an extra `x-pyralog` section. */
import type * as EthersModule from "ethers";
import { randomBytes } from "node:crypto";
import { bytesFromHex, equalBytes, hexFromBytes } from "@pyralog/chain/base";
import {
  asRecord,
  deriveScrypt,
  encryptedKeyFrom,
  fileInvalid,
  keyJson,
  type SecretPart,
} from "@pyralog/sdk/files";
import { phrasePath, type PublicPart } from "@pyralog/sdk/keys";

const cost = { N: 2 ** 17, r: 8, p: 1 } as const;
const section = "x-pyralog";

export interface NewKey {
  readonly known: PublicPart;
  readonly secret: SecretPart;
}

/** Keys that are made together under one password share one salt, and so one slow derivation. */
export async function encryptKeys(
  keys: readonly NewKey[],
  password: string,
): Promise<readonly string[]> {
  const ethers = await loadEthers();
  const salt = new Uint8Array(randomBytes(32));
  let shared: Promise<Uint8Array> | undefined;
  ethers.scrypt.register((...derivation) => {
    if (!equalBytes(derivation[1], salt)) return nativeScrypt(...derivation);
    shared ??= nativeScrypt(...derivation);
    return shared;
  });
  const texts: string[] = [];
  for (const { known, secret } of keys) {
    const account = {
      address: `0x${hexFromBytes(known.address)}`,
      privateKey: `0x${hexFromBytes(secret.secretKey)}`,
      ...mnemonicOf(secret, ethers),
    };
    const text = await ethers.encryptKeystoreJson(account, password, { scrypt: cost, salt });
    const json: unknown = JSON.parse(text);
    const own = { publicKey: hexFromBytes(known.publicKey), dev: known.dev };
    texts.push(`${JSON.stringify({ ...asRecord(json), [section]: own }, undefined, 2)}\n`);
  }
  ethers.scrypt.register(nativeScrypt);
  return texts;
}

function mnemonicOf(
  { phrase }: SecretPart,
  ethers: Ethers,
): Pick<EthersModule.KeystoreAccount, "mnemonic"> {
  if (phrase === undefined) return {};
  const { entropy } = ethers.Mnemonic.fromPhrase(phrase.words);
  return { mnemonic: { entropy, path: phrasePath(phrase.index), locale: "en" } };
}

/** Makes every check that needs no password. @throws KeystoreError `KEY_FILE_INVALID` */
export function assertKeyFile(text: string): void {
  encryptedKeyFrom(keyJson(text));
}

/** Reads the public section of one of our key files. Foreign files must be imported first. */
export function publicPartOf(text: string): PublicPart {
  const json = keyJson(text);
  const own = asRecord(json[section]);
  const { address } = json;
  const { publicKey, dev } = own;
  if (typeof address !== "string" || typeof publicKey !== "string") {
    throw fileInvalid("it lacks the address or the public key");
  }
  return {
    address: bytesFromHex(address.replace(/^0x/, "").toLowerCase()),
    publicKey: bytesFromHex(publicKey),
    dev: dev === true,
  };
}

type Ethers = typeof EthersModule;

async function loadEthers(): Promise<Ethers> {
  const ethers = await import("ethers");
  ethers.scrypt.register(nativeScrypt);
  return ethers;
}

type ScryptArguments = readonly [
  password: Uint8Array,
  salt: Uint8Array,
  N: number,
  r: number,
  p: number,
  length: number,
  progress?: unknown,
];

function nativeScrypt(...derivation: ScryptArguments): Promise<Uint8Array> {
  const [password, salt, N, r, p, length] = derivation;
  return deriveScrypt({ N, r, p }, { password, salt, length });
}

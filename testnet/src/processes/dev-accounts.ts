/**
 * A local network's accounts: random keys stored unprotected in the home, and marked so that the
 * wallet uses them only on development chains.
 */
import { existsSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { randomBytes } from "node:crypto";
import { join } from "node:path";
import { hexFromBytes } from "@pyralog/chain/base";
import { bech32FromBytes } from "@pyralog/chain/crypto";
import { accountFromPhrase, createPhrase, loadCrypto } from "@pyralog/sdk/keys";
import { devPasswordPath, Keystore } from "@pyralog/wallet-cli/keystore";
import { NetworkError } from "./network-error.ts";

export interface DevAccount {
  readonly name: string;
  readonly address: string;
  readonly hex: string;
  readonly mnemonic: string;
}

const personNames = ["alice", "bob", "carol"] as const;
/** Cached keys, by mnemonic. */
const derived = new Map<string, ReturnType<typeof accountFromPhrase>>();

export async function createDevAccounts(options: {
  readonly clusters: number;
  readonly prefix: string;
}): Promise<readonly DevAccount[]> {
  const { clusters, prefix } = options;
  const operators = Array.from({ length: clusters }, (_, index) => operatorName(index));
  return Promise.all(
    [...personNames, ...operators].map((name) => createDevAccount({ name, prefix })),
  );
}

export function operatorName(cluster: number): string {
  return `op${cluster}`;
}

export async function createDevAccount(options: {
  readonly name: string;
  readonly prefix: string;
}): Promise<DevAccount> {
  const { name, prefix } = options;
  const mnemonic = createPhrase(12);
  const { address } = await keysOf(mnemonic);
  return {
    name,
    address: bech32FromBytes({ prefix, bytes: address }),
    hex: `0x${hexFromBytes(address)}`,
    mnemonic,
  };
}

/** Caches the derived keys, which genesis and keystore both need and which are slow to derive. */
function keysOf(words: string): ReturnType<typeof accountFromPhrase> {
  const keys =
    derived.get(words) ??
    loadCrypto().then((crypto) => accountFromPhrase({ words, index: 0 }, crypto));
  derived.set(words, keys);
  return keys;
}

function accountsPath(home: string): string {
  return join(home, "accounts.json");
}

/** Writes atomically, so that existing mnemonics are never lost. */
export function saveDevAccounts(home: string, accounts: readonly DevAccount[]): void {
  const path = accountsPath(home);
  const text = `${JSON.stringify(accounts, undefined, 2)}\n`;
  writeFileSync(`${path}.new`, text, { mode: 0o600 });
  renameSync(`${path}.new`, path);
}

/** @throws NetworkError `NETWORK_MISSING` if the file is missing or malformed. */
export function loadDevAccounts(home: string): readonly DevAccount[] {
  const path = accountsPath(home);
  const json: unknown = existsSync(path) ? JSON.parse(readFileSync(path, "utf8")) : undefined;
  if (Array.isArray(json) && json.every(isDevAccount)) return json;
  throw new NetworkError({
    code: "NETWORK_MISSING",
    message:
      `${path} does not hold the accounts of this network; ` +
      "put the file back, or erase the network with `npx pyralog-testnet start --reset`",
  });
}

/** Adds the missing accounts to the keystore, with a single key derivation. */
export async function fillKeystore(home: string, accounts: readonly DevAccount[]): Promise<void> {
  const store = new Keystore(home);
  const missing = accounts.filter(({ name }) => !store.has(name));
  if (missing.length === 0) return;
  const keys = await Promise.all(
    missing.map(async ({ name, mnemonic }) => {
      const phrase = { words: mnemonic, index: 0 };
      const { secretKey, publicKey, address } = await keysOf(mnemonic);
      return { name, address, publicKey, dev: true, secret: { secretKey, phrase } };
    }),
  );
  await store.add(keys, devPassword(home));
}

/** Removes the development keys and leaves every other key where it is. */
export function clearDevKeys(home: string): void {
  const store = new Keystore(home);
  for (const { name, dev } of store.list()) if (dev) store.delete(name);
  rmSync(accountsPath(home), { force: true });
  rmSync(devPasswordPath(home), { force: true });
}

function devPassword(home: string): string {
  const path = devPasswordPath(home);
  if (!existsSync(path)) {
    writeFileSync(path, `${hexFromBytes(randomBytes(16))}\n`, { mode: 0o600 });
  }
  return readFileSync(path, "utf8").trim();
}

function isDevAccount(json: unknown): json is DevAccount {
  return (
    typeof json === "object" &&
    json !== null &&
    ["name", "address", "hex", "mnemonic"].every(
      (name) =>
        name in json && typeof Object.entries(json).find(([key]) => key === name)?.[1] === "string",
    )
  );
}

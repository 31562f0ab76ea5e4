/** The four sources of an account: two extensions, a typed mnemonic, and a throwaway key. */
import { signal } from "@preact/signals";
import { accountFromPhrase, accountFromSecretKey, createPhrase } from "@pyralog/sdk/library";
import * as signers from "@pyralog/sdk/signers";
import { bech32FromAddress } from "@pyralog/sdk/text";
import { Account } from "@pyralog/sdk/tx";
import { chain, rpc } from "../chain/head.ts";
import { site, store, stored } from "../site.ts";
import { isExtension, wallet, type Wallet } from "./state.ts";

declare global {
  var keplr: signers.Keplr | undefined;
  var ethereum:
    | (signers.EthereumProvider & { on?(event: string, listener: () => void): void })
    | undefined;
}

const restPortDefault = 1_317;
/** A mnemonic, or 64 hex digits if an earlier release made it. */
export const throwawaySecret = signal<string | undefined>(undefined);

export async function addToKeplr(): Promise<void> {
  const urls = { rpc: endpointOf("rpc"), rest: endpointOf("rest"), through: rpc().url };
  await signers.addToKeplr(globalThis.keplr, urls);
}

export async function connectKeplr(): Promise<Wallet> {
  const account = await signers.accountFromKeplr(globalThis.keplr, chain().chainId);
  const connected = walletOf("Keplr", account);
  addEventListener("keplr_keystorechange", () => forget(connected), { once: true });
  return connected;
}

export async function addToMetaMask(): Promise<void> {
  const urls = { rpc: rpc().url, ethereum: endpointOf("ethereum") };
  await signers.addToEthereum(globalThis.ethereum, urls);
}

export async function connectMetaMask(): Promise<Wallet> {
  const connected = walletOf("MetaMask", await signers.accountFromEthereum(globalThis.ethereum));
  globalThis.ethereum?.on?.("accountsChanged", () => forget(connected));
  return connected;
}

/** The key stays in this tab's memory, and is never stored. */
export async function connectMnemonic(words: string): Promise<Wallet> {
  return walletOf("Mnemonic", await accountFromPhrase(words));
}

export function hasThrowaway(): boolean {
  return chain().dev && /^(?:localhost|127(?:\.\d+){3}|\[::1\])$/.test(location.hostname);
}

export async function restoreThrowaway(): Promise<void> {
  if (!hasThrowaway()) return;
  const restored = await connectThrowaway();
  wallet.value ??= restored;
}

export async function connectThrowaway(): Promise<Wallet> {
  const { chainId } = chain();
  const secret = stored(`key.${chainId}`) ?? throwawaySecret.value ?? createPhrase();
  store(`key.${chainId}`, secret);
  store(`wallet.${chainId}`, "throwaway");
  throwawaySecret.value = secret;
  const account = secret.includes(" ") ? accountFromPhrase(secret) : accountFromSecretKey(secret);
  return walletOf("Throwaway key", await account);
}

export function disconnect(): void {
  store(`wallet.${chain().chainId}`, undefined);
  wallet.value = undefined;
}

function walletOf(name: Wallet["name"], account: Account): Wallet {
  const address = bech32FromAddress(Account.bytesOf(account), chain().prefix);
  return { name, account, address, shielded: isExtension({ name }) ? undefined : account };
}

function forget(connected: Wallet): void {
  if (wallet.value?.account === connected.account) wallet.value = undefined;
}

function endpointOf(api: "rpc" | "rest" | "ethereum"): string {
  const { wallets = {}, rpc: own, node } = site.value;
  const usual = { rpc: own, rest: node && restPortDefault, ethereum: undefined };
  const given = wallets[api] ?? usual[api];
  if (given === undefined) throw new Error(`This site names no ${api} address for wallets.`);
  return typeof given === "number" ? `http://${location.hostname}:${given}` : given;
}

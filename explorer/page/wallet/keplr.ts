import { accountFromKeplr, addToKeplr as add, type Keplr } from "@pyralog/sdk/signers";
import { chain, rpc } from "../chain/head.ts";
import { endpointOf } from "./endpoint.ts";
import { wallet, type Wallet } from "./state.ts";
import { walletOf } from "./wallet-of.ts";

declare global {
  var keplr: Keplr | undefined;
}

export async function addToKeplr(): Promise<void> {
  const urls = { rpc: endpointOf("rpc"), rest: endpointOf("rest"), through: rpc().url };
  await add(globalThis.keplr, urls);
}

export async function connectKeplr(): Promise<Wallet> {
  const connected = walletOf("Keplr", await accountFromKeplr(globalThis.keplr, chain().chainId));
  const forget = (): void => {
    if (wallet.value === connected) wallet.value = undefined;
  };
  addEventListener("keplr_keystorechange", forget, { once: true });
  return connected;
}

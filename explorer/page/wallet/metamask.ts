import { accountFromEthereum, addToEthereum, type EthereumProvider } from "@pyralog/sdk/signers";
import { rpc } from "../chain/head.ts";
import { endpointOf } from "./endpoint.ts";
import { wallet, type Wallet } from "./state.ts";
import { walletOf } from "./wallet-of.ts";

declare global {
  var ethereum: (EthereumProvider & { on?(event: string, listener: () => void): void }) | undefined;
}

export async function addToMetaMask(): Promise<void> {
  await addToEthereum(globalThis.ethereum, { rpc: rpc().url, ethereum: endpointOf("ethereum") });
}

export async function connectMetaMask(): Promise<Wallet> {
  const connected = walletOf("MetaMask", await accountFromEthereum(globalThis.ethereum));
  globalThis.ethereum?.on?.("accountsChanged", () => {
    if (wallet.value === connected) wallet.value = undefined;
  });
  return connected;
}

/** A key in this browser's storage, for a development network on this machine. */
import { hexFromBytes } from "@pyralog/chain/base";
import { accountFromSecretKey, loadCrypto, secretKeyFromHex } from "@pyralog/sdk/keys";
import { randomBytes } from "@pyralog/sdk/platform";
import { Account } from "@pyralog/sdk/tx";
import { chain } from "../chain/head.ts";
import { store, stored } from "../site.ts";
import { wallet, type Wallet } from "./state.ts";
import { walletOf } from "./wallet-of.ts";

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
  const secretKey = stored(`key.${chainId}`) ?? hexFromBytes(randomBytes(32));
  store(`key.${chainId}`, secretKey);
  store(`wallet.${chainId}`, "throwaway");
  const key = accountFromSecretKey(secretKeyFromHex(secretKey), await loadCrypto());
  return walletOf("Throwaway key", new Account(key));
}

/** A key in this browser's storage, for a development network on this machine. */
import { secp256k1 } from "@noble/curves/secp256k1.js";
import { bytesFromHex, hexFromBytes } from "@pyralog/chain/base";
import { signDocWire } from "@pyralog/chain/codec";
import { ethAddress, keccak256 } from "@pyralog/chain/crypto";
import { bech32FromAddress } from "@pyralog/sdk/text";
import { chain } from "../chain/head.ts";
import { store, stored } from "../site.ts";
import { cosmosWallet } from "./cosmos.ts";
import { wallet, type Wallet } from "./state.ts";

export function hasThrowaway(): boolean {
  return chain().dev && /^(?:localhost|127(?:\.\d+){3}|\[::1\])$/.test(location.hostname);
}

export function restoreThrowaway(): void {
  if (hasThrowaway()) wallet.value ??= connectThrowaway();
}

export function connectThrowaway(): Wallet {
  const { chainId, prefix } = chain();
  const known = stored(`key.${chainId}`);
  const secretKey = known === undefined ? secp256k1.utils.randomSecretKey() : bytesFromHex(known);
  store(`key.${chainId}`, hexFromBytes(secretKey));
  store(`wallet.${chainId}`, "throwaway");
  return cosmosWallet({
    name: "Throwaway key",
    address: bech32FromAddress(ethAddress(secp256k1.getPublicKey(secretKey, false)), prefix),
    publicKey: secp256k1.getPublicKey(secretKey),
    isEthereum: true,
    async sign(doc) {
      const digest = keccak256(signDocWire.encode(doc));
      return { ...doc, signature: secp256k1.sign(digest, secretKey, { prehash: false }) };
    },
  });
}

import { bytesFromBase64 } from "@pyralog/chain/base";
import { chain, denom } from "../chain/head.ts";
import { cosmosWallet, fetchGasPrice, type SignDoc } from "./cosmos.ts";
import { endpointOf } from "./endpoint.ts";
import { wallet, type Wallet } from "./state.ts";

interface Keplr {
  experimentalSuggestChain(description: object): Promise<void>;
  enable(chainId: string): Promise<void>;
  getKey(chainId: string): Promise<{ algo: string; pubKey: Uint8Array; bech32Address: string }>;
  signDirect(
    ...parts: [chainId: string, signer: string, doc: SignDoc, options: object]
  ): Promise<{ signed: SignDoc; signature: { signature: string } }>;
}

declare global {
  var keplr: Keplr | undefined;
}

function provider(): Keplr {
  if (globalThis.keplr !== undefined) return globalThis.keplr;
  throw new Error("Keplr is not installed in this browser. Install it, and reload the page.");
}

export async function addToKeplr(): Promise<void> {
  const extension = provider();
  const { chainId, prefix, denominations } = chain();
  const { display = denom(), exponent = 0 } = denominations[0] ?? {};
  const coin = {
    coinDenom: display.toUpperCase(),
    coinMinimalDenom: denom(),
    coinDecimals: exponent,
  };
  const price = Number(await fetchGasPrice());
  await extension.experimentalSuggestChain({
    chainId,
    chainName: `Pyralog ${chainId}`.slice(0, 30),
    rpc: endpointOf("rpc"),
    rest: endpointOf("rest"),
    // Ethereum's derivation, so that a mnemonic has one address in every wallet.
    bip44: { coinType: 60 },
    bech32Config: {
      bech32PrefixAccAddr: prefix,
      bech32PrefixAccPub: `${prefix}pub`,
      bech32PrefixValAddr: `${prefix}valoper`,
      bech32PrefixValPub: `${prefix}valoperpub`,
      bech32PrefixConsAddr: `${prefix}valcons`,
      bech32PrefixConsPub: `${prefix}valconspub`,
    },
    currencies: [coin],
    feeCurrencies: [{ ...coin, gasPriceStep: { low: price, average: price, high: price * 2 } }],
    stakeCurrency: coin,
    features: ["eth-address-gen", "eth-key-sign", "eth-secp256k1-cosmos"],
  });
}

export async function connectKeplr(): Promise<Wallet> {
  const { chainId } = chain();
  await provider().enable(chainId);
  const { algo, pubKey, bech32Address: address } = await provider().getKey(chainId);
  const connected = cosmosWallet({
    name: "Keplr",
    address,
    publicKey: Uint8Array.from(pubKey),
    isEthereum: algo !== "secp256k1",
    async sign(doc) {
      const { signed, signature } = await provider().signDirect(chainId, address, doc, {
        preferNoSetFee: true,
      });
      const { bodyBytes, authInfoBytes } = signed;
      return {
        bodyBytes,
        authInfoBytes,
        signature: bytesFromBase64(signature.signature).slice(0, 64),
      };
    },
  });
  const forget = (): void => {
    if (wallet.value === connected) wallet.value = undefined;
  };
  addEventListener("keplr_keystorechange", forget, { once: true });
  return connected;
}

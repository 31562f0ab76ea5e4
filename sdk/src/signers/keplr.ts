/** The Keplr extension. */
import { createRpc, fetchChain, fetchGasPrice } from "#client";
import { pyr } from "#text";
import type { Account } from "#tx";
import type { AminoSigner } from "./amino.ts";
import { accountFromSigner, type DirectSigner } from "./offline-signer.ts";
import { refusedBy, unsupported } from "./signer-error.ts";

type Sign<Method extends (...parts: never) => unknown> = (
  ...parts: [chainId: string, ...Parameters<Method>, options: object]
) => ReturnType<Method>;

/** `window.keplr`. */
export interface Keplr {
  experimentalSuggestChain(description: object): Promise<void>;
  enable(chainId: string): Promise<void>;
  getKey(chainId: string): Promise<{
    readonly pubKey: Uint8Array;
    readonly bech32Address: string;
    readonly isNanoLedger?: boolean;
  }>;
  readonly signDirect: Sign<DirectSigner["signDirect"]>;
  readonly signAmino: Sign<AminoSigner["signAmino"]>;
}

/**
 * Asks the user to share the selected account. Keplr must know the chain: see `addToKeplr`.
 * @throws Error with the code `SIGNER_UNSUPPORTED` or `SIGNER_REFUSED`
 */
export async function accountFromKeplr(
  keplr: Keplr | undefined,
  chainId: string,
): Promise<Account> {
  const wallet = installed(keplr);
  await wallet.enable(chainId).catch(refusedBy);
  const key = await wallet.getKey(chainId).catch(refusedBy);
  const getAccounts = async () => [{ address: key.bech32Address, pubkey: key.pubKey }];
  const options = { preferNoSetFee: true };
  const amino: AminoSigner = {
    signAmino: (...asked) => wallet.signAmino(chainId, ...asked, options),
  };
  const direct: DirectSigner = {
    signDirect: (...asked) => wallet.signDirect(chainId, ...asked, options),
  };
  return accountFromSigner({ getAccounts, ...(key.isNanoLedger === true ? amino : direct) });
}

/**
 * Asks the user to add the chain, which Keplr will reach at `rpc` and `rest`. The page asks
 * the node at `through`, by default `rpc` too.
 */
export async function addToKeplr(
  keplr: Keplr | undefined,
  urls: { readonly rpc: string; readonly rest: string; readonly through?: string },
): Promise<void> {
  const { rpc, rest, through = rpc } = urls;
  const node = createRpc(through);
  const wallet = installed(keplr);
  const { chainId, prefix, denominations } = await fetchChain(node);
  const { base, display, exponent } = denominations[0] ?? pyr;
  const coin = { coinDenom: display.toUpperCase(), coinMinimalDenom: base, coinDecimals: exponent };
  const price = Number(await fetchGasPrice(node, base));
  const description = {
    chainId,
    chainName: `Pyralog ${chainId}`.slice(0, 30),
    rpc,
    rest,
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
  };
  await wallet.experimentalSuggestChain(description).catch(refusedBy);
}

function installed(keplr: Keplr | undefined): Keplr {
  if (keplr !== undefined) return keplr;
  throw unsupported("Keplr is not installed in this browser. Install it, and reload the page.");
}

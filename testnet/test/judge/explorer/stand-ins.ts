/**
 * Stand-ins for the Keplr and MetaMask extensions, which headless Chromium does not have. They
 * offer the extensions' interfaces, and sign outside the page with ethers and CosmJS.
 */
import { makeSignBytes } from "@cosmjs/proto-signing";
import { getBytes, JsonRpcProvider, keccak256, Wallet } from "ethers";
import type { Page } from "playwright-core";

interface Account {
  readonly address: string;
  readonly mnemonic: string;
}

interface PlainDoc {
  readonly body: number[];
  readonly authInfo: number[];
  readonly chainId: string;
  readonly accountNumber: string;
}

export interface SuggestedChain {
  readonly chainId: string;
  readonly rpc: string;
  readonly rest: string;
  readonly features: readonly string[];
}

/** Returns the list to which it adds each chain that the page suggests. */
export async function installKeplr(page: Page, account: Account): Promise<SuggestedChain[]> {
  const { signingKey } = Wallet.fromPhrase(account.mnemonic);
  const suggested: SuggestedChain[] = [];
  await page.exposeFunction("keplrSuggest", (chain: SuggestedChain) => void suggested.push(chain));
  await page.exposeFunction("keplrEnable", (id: string) => {
    if (suggested.at(-1)?.chainId !== id) throw new Error(`There is no chain info for ${id}`);
  });
  await page.exposeFunction("keplrSign", ({ body, authInfo, chainId, accountNumber }: PlainDoc) => {
    const bytes = makeSignBytes({
      bodyBytes: Uint8Array.from(body),
      authInfoBytes: Uint8Array.from(authInfo),
      chainId,
      accountNumber: BigInt(accountNumber),
    });
    const { r, s } = signingKey.sign(keccak256(bytes));
    return Buffer.concat([getBytes(r), getBytes(s)]).toString("base64");
  });
  await page.evaluate(`globalThis.keplr = {
    experimentalSuggestChain: keplrSuggest,
    enable: keplrEnable,
    getKey: async () => ({
      algo: "ethsecp256k1",
      pubKey: Uint8Array.of(${getBytes(signingKey.compressedPublicKey).join()}),
      bech32Address: "${account.address}",
    }),
    async signDirect(chainId, signer, signed) {
      const [body, authInfo] = [[...signed.bodyBytes], [...signed.authInfoBytes]];
      const doc = { body, authInfo, chainId, accountNumber: signed.accountNumber.toString() };
      return { signed, signature: { signature: await keplrSign(doc) } };
    },
  }`);
  return suggested;
}

/** It knows only the network that the page adds. Returns a function that disconnects it. */
export async function installMetaMask(page: Page, account: Account): Promise<() => void> {
  const wallet = Wallet.fromPhrase(account.mnemonic);
  let node: JsonRpcProvider | undefined;
  type Call = { method: string; params?: { rpcUrls?: string[]; gas?: string }[] };
  await page.exposeFunction("metaMaskRequest", async ({ method, params = [] }: Call) => {
    const [{ rpcUrls = [], gas: gasLimit = null, ...tx } = {}] = params;
    if (method === "eth_requestAccounts") return [wallet.address];
    if (method === "wallet_addEthereumChain") return void (node = new JsonRpcProvider(rpcUrls[0]));
    if (node === undefined) throw new Error("Unrecognized chain ID");
    if (method !== "eth_sendTransaction") return node.send(method, params);
    return (await wallet.connect(node).sendTransaction({ ...tx, gasLimit })).hash;
  });
  await page.evaluate("globalThis.ethereum = { request: metaMaskRequest }");
  return () => node?.destroy();
}

/** An EIP-1193 wallet. It stakes and votes through the chain's native contracts. */
import { hexFromBytes } from "@pyralog/chain/base";
import { queryPath, queryWires } from "@pyralog/contracts/wires";
import { queryApp } from "@pyralog/sdk/client";
import { bech32FromAddress } from "@pyralog/sdk/text";
import { parseAddress } from "../chain/address.ts";
import { chain, denom, rpc } from "../chain/head.ts";
import { encodeCall } from "../chain/native-contracts.ts";
import { searchTxs } from "../chain/search-txs.ts";
import { awaitTx } from "./cosmos.ts";
import { endpointOf } from "./endpoint.ts";
import { wallet, type Action, type Prepared, type Wallet } from "./state.ts";

interface Provider {
  request<Value = string>(call: { method: string; params?: readonly unknown[] }): Promise<Value>;
  on?(event: string, listener: () => void): void;
}

declare global {
  var ethereum: Provider | undefined;
}

function provider(): Provider {
  if (globalThis.ethereum !== undefined) return globalThis.ethereum;
  throw new Error("MetaMask is not installed in this browser. Install it, and reload the page.");
}

async function fetchChainId(): Promise<string> {
  const query = { path: queryPath("Params"), method: queryWires.Params, request: {} };
  return `0x${(await queryApp(rpc(), query)).chainId.toString(16)}`;
}

export async function addToMetaMask(): Promise<void> {
  const extension = provider();
  const symbol = (chain().denominations[0]?.display ?? denom()).toUpperCase();
  const network = {
    chainId: await fetchChainId(),
    chainName: `Pyralog ${chain().chainId}`,
    rpcUrls: [endpointOf("ethereum")],
    nativeCurrency: { name: symbol, symbol, decimals: 18 },
  };
  await extension.request({ method: "wallet_addEthereumChain", params: [network] });
}

export async function connectMetaMask(): Promise<Wallet> {
  const [from] = await provider().request<readonly string[]>({ method: "eth_requestAccounts" });
  if (from === undefined) throw new Error("MetaMask has shared no account.");
  const connected: Wallet = {
    name: "MetaMask",
    address: bech32FromAddress(parseAddress(from), chain().prefix),
    prepare: (action) => prepare(action, from),
  };
  await switchChain(await fetchChainId());
  provider().on?.("accountsChanged", () => {
    if (wallet.value === connected) wallet.value = undefined;
  });
  return connected;
}

async function switchChain(chainId: string): Promise<void> {
  if ((await provider().request({ method: "eth_chainId" })) === chainId) return;
  await provider().request({ method: "wallet_switchEthereumChain", params: [{ chainId }] });
}

async function prepare(action: Action, from: string): Promise<Prepared> {
  const chainId = await fetchChainId();
  await switchChain(chainId);
  const call = { from, ...callOf(action) };
  const gas =
    (BigInt(await provider().request({ method: "eth_estimateGas", params: [call] })) * 14n) / 10n;
  const price = BigInt(await provider().request({ method: "eth_gasPrice" }));
  const send = async (): Promise<string> => {
    // The chain id makes the wallet refuse the transaction if the visitor has switched networks.
    const params = [{ ...call, chainId, gas: `0x${gas.toString(16)}` }];
    const hash = await provider().request({ method: "eth_sendTransaction", params });
    const query = `ethereum_tx.hash='${hash.toLowerCase()}'`;
    return awaitTx(async () => (await searchTxs(query, { page: 1, size: 1 })).rows[0]?.hash);
  };
  return { fee: gas * price, send };
}

function callOf(action: Action): { readonly to: string; readonly data: string } {
  if (action.kind === "vote") return encodeCall("vote", [action.id, BigInt(action.option)]);
  const validator = BigInt(`0x${hexFromBytes(parseAddress(action.validator))}`);
  if (action.kind === "claim") return encodeCall("claim", [validator]);
  return encodeCall("delegate", [validator, action.amount]);
}

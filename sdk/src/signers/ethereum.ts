/** An EIP-1193 wallet, such as MetaMask. It signs only Ethereum transactions. */
import { ChainError, hexFromBytes } from "@pyralog/chain/base";
import { queryPath, queryWires } from "@pyralog/contracts/wires";
import { createRpc, fetchChain, queryApp, type FoundTx, type Rpc } from "#client";
import type { CallContext } from "#context";
import { addressFromText, hexFromAddress, pyr } from "#text";
import {
  Account,
  assertHolds,
  refuseGranters,
  awaitEthereum,
  withReserve,
  type Prepared,
  type Work,
} from "#tx";
import { answeredWrongly, messageOf, refusedBy, unsupported } from "./signer-error.ts";

/** `window.ethereum`. */
export interface EthereumProvider {
  request(call: { method: string; params?: unknown[] }): Promise<unknown>;
}

type Ask = (method: string, ...params: unknown[]) => Promise<unknown>;

/** EIP-1193: the user rejected the request, or it is not authorised or not supported. */
const refusalCodes: ReadonlySet<unknown> = new Set([4001, 4100, 4200]);

/**
 * Asks the user to share an account. The wallet must know the chain: see `addToEthereum`.
 * @throws Error with the code `SIGNER_UNSUPPORTED` or `SIGNER_REFUSED`
 */
export async function accountFromEthereum(
  provider: EthereumProvider | undefined,
): Promise<Account> {
  const ask = askerOf(provider);
  const shared = await ask("eth_requestAccounts").catch(refusedBy);
  const first: unknown = Array.isArray(shared) ? shared[0] : undefined;
  if (typeof first !== "string") return refusedBy("it has shared no account");
  const address = addressFromText(first, "pyr");
  return new Account({
    address,
    prepare: (context, work) => prepare(context, { ...work, ask, address }),
  });
}

/** Asks the user to add the chain, which the wallet will reach at the URL `ethereum`. */
export async function addToEthereum(
  provider: EthereumProvider | undefined,
  urls: { readonly rpc: string; readonly ethereum: string },
): Promise<void> {
  const node = createRpc(urls.rpc);
  const ask = askerOf(provider);
  const { chainId, denominations } = await fetchChain(node);
  const symbol = (denominations[0] ?? pyr).display.toUpperCase();
  await ask("wallet_addEthereumChain", {
    chainId: await fetchChainId(node),
    chainName: `Pyralog ${chainId}`,
    rpcUrls: [urls.ethereum],
    nativeCurrency: { name: symbol, symbol, decimals: 18 },
  }).catch(refusedBy);
}

async function prepare(
  context: CallContext,
  { ask, address, ethereum, spent }: Work & { readonly ask: Ask; readonly address: Uint8Array },
): Promise<Prepared> {
  if (ethereum === undefined) {
    throw unsupported("an Ethereum wallet cannot sign this: use Keplr, or a mnemonic");
  }
  refuseGranters(context);
  if ((context.options.memo ?? "") !== "") throw unsupported("an Ethereum payment has no memo");
  const [chain, chainId] = await Promise.all([context.chain(), fetchChainId(context.rpc)]);
  const from = { address, name: hexFromAddress(address) };
  await assertHolds(context, { from, chain, spent });
  if ((await ask("eth_chainId").catch(refusedBy)) !== chainId) {
    await ask("wallet_switchEthereumChain", { chainId }).catch(refusedBy);
  }
  const call = {
    from: from.name,
    ...(ethereum.to && { to: hexFromAddress(ethereum.to) }),
    data: `0x${hexFromBytes(ethereum.data)}`,
    value: quantity(ethereum.value),
  };
  const gas = withReserve(numberFrom(await ask("eth_estimateGas", call).catch(refusedBy)));
  const price = numberFrom(await ask("eth_gasPrice").catch(refusedBy));
  const fee = [{ denom: (chain.denominations[0] ?? pyr).base, amount: gas * price }];
  await assertHolds(context, { from, chain, spent: [...spent, ...fee] });
  const send = async (): Promise<FoundTx> => {
    // The chain id makes the wallet refuse the transaction if the user has switched networks.
    const tx = { ...call, chainId, gas: quantity(gas) };
    const hash = String(await ask("eth_sendTransaction", tx).catch(explainSending));
    if (!/^0x[\da-f]{64}$/i.test(hash)) return explainSending("it returned no hash");
    return awaitEthereum(context, hash.toLowerCase());
  };
  return { fee, send };
}

/** The wallet sends the transaction itself, so only a refusal shows that it did not. */
function explainSending(cause: unknown): never {
  const hasCode = typeof cause === "object" && cause !== null && "code" in cause;
  if (hasCode && refusalCodes.has(cause.code)) return refusedBy(cause);
  const message =
    `the wallet failed (${messageOf(cause)}), and may have sent the transaction: ` +
    "look at its activity before you pay again";
  throw new ChainError({ code: "ANSWER_LOST", message, cause });
}

async function fetchChainId(rpc: Rpc): Promise<string> {
  const query = { path: queryPath("Params"), method: queryWires.Params, request: {} };
  return quantity((await queryApp(rpc, query)).chainId);
}

function numberFrom(answer: unknown): bigint {
  if (/^(?:0x[\da-f]+|\d+)$/i.test(String(answer))) return BigInt(String(answer));
  throw answeredWrongly("returned no number for the gas or its price");
}

function quantity(value: bigint): string {
  return `0x${value.toString(16)}`;
}

function askerOf(provider: EthereumProvider | undefined): Ask {
  if (provider !== undefined) return (method, ...params) => provider.request({ method, params });
  throw unsupported("MetaMask is not installed in this browser. Install it, and reload the page.");
}

/** Prices a contract call as an Ethereum transaction, for a key that is at hand. */
import type { Interface } from "ethers";
import type { Caller } from "#actions";
import {
  estimateContract,
  fetchBalances,
  fetchContract,
  fetchContractTerms,
  signEthereum,
  type Chain,
  type Coin,
  type ContractCall,
} from "#client";
import { CommandError, usage, type CallContext } from "#context";
import { loadCrypto } from "#keys";
import { amountsFromText } from "#text";
import {
  assertAffordable,
  gasFromText,
  refuseGranters,
  withReserve,
  type Priced,
  type Sign,
} from "#tx";
import { reasonOf } from "./reason.ts";

export interface EthereumPlan {
  readonly actor: Pick<Caller, "chain" | "name" | "bytes" | "address">;
  readonly call: ContractCall;
  /** Decodes the contract's custom errors. */
  readonly spoken: Interface | undefined;
}

export interface DraftedEthereum {
  readonly drafted: Priced & { readonly draft: { readonly sequence: bigint } };
  readonly signWith: (secretKey: Uint8Array) => Promise<Sign>;
}

/** @throws CommandError `FUNDS_INSUFFICIENT`, `CALL_FAILED` */
export async function draftEthereum(
  context: CallContext,
  plan: EthereumPlan,
): Promise<DraftedEthereum> {
  const { actor, call, spoken } = plan;
  const { chain, name } = actor;
  const { rpc, options } = context;
  refuseGranters(context);
  if ((options.memo ?? "") !== "") throw usage("contracts read no memo: leave --memo out");
  const [{ nonce: sequence }, balances, terms] = await Promise.all([
    fetchContract(rpc, actor.bytes),
    fetchBalances(rpc, actor.address),
    fetchContractTerms(rpc, chain.height),
  ]);
  const denom = denomOf(chain);
  const spent = [{ denom, amount: call.value }];
  assertAffordable({ balances, spent, chain, name });
  const { gasLimit, gasSimulated } = await gasOf(context, { call, spoken, most: terms.blockGas });
  const gasPrice = priceOf(context, { chain, gasLimit, gasPrice: terms.gasPrice });
  const fee = [{ denom, amount: gasPrice * gasLimit }];
  assertAffordable({ balances, spent: [...spent, ...fee], chain, name });
  const to = call.to.length === 0 ? undefined : call.to;
  const draft = {
    chainId: terms.chainId,
    gasLimit,
    gasPrice,
    to,
    value: call.value,
    data: call.data,
  };
  return {
    drafted: { draft: { fee, gasLimit, memo: "", sequence }, gasSimulated },
    async signWith(secretKey) {
      const crypto = await loadCrypto();
      return (signing) => signEthereum(draft, { ...signing, secretKey, crypto });
    },
  };
}

function denomOf({ denominations }: Chain): string {
  return denominations[0]?.base ?? "apyr";
}

export function assertNativeCoin({ denom }: Coin, chain: Chain): void {
  if (denom !== denomOf(chain)) throw usage(`contracts take ${denomOf(chain)}, and no ${denom}`);
}

/** @throws CommandError `CALL_FAILED` if the call would fail */
async function gasOf(
  { rpc, options: { gas = "auto" } }: CallContext,
  asked: Pick<EthereumPlan, "call" | "spoken"> & { readonly most: bigint },
): Promise<{ readonly gasLimit: bigint; readonly gasSimulated: bigint | undefined }> {
  const { call, spoken, most } = asked;
  if (gas !== "auto") return { gasLimit: gasFromText(gas), gasSimulated: undefined };
  const estimate = await estimateContract(rpc, call);
  if (estimate.error !== "") {
    const message = `it would fail, so nothing was sent: ${await reasonOf(estimate, spoken)}`;
    throw new CommandError({ code: "CALL_FAILED", message });
  }
  const wanted = withReserve(estimate.gas);
  return { gasLimit: wanted < most ? wanted : most, gasSimulated: estimate.gas };
}

/** The chain's gas price, or `--fees` divided by the gas limit. */
function priceOf(
  { options: { fees } }: CallContext,
  of: { readonly chain: Chain; readonly gasLimit: bigint; readonly gasPrice: bigint },
): bigint {
  const { chain, gasLimit, gasPrice } = of;
  if (fees === undefined) return gasPrice;
  const [coin, ...others] = amountsFromText(fees, chain.denominations);
  if (coin === undefined || others.length > 0) throw usage("--fees takes one amount here");
  assertNativeCoin(coin, chain);
  const price = coin.amount / gasLimit;
  if (price >= gasPrice) return price;
  const least = `${gasPrice * gasLimit}${denomOf(chain)}`;
  throw usage(`--fees ${fees} is too little for ${gasLimit} gas; leave it out, or write ${least}`);
}

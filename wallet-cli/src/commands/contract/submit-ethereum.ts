/** Runs a state-changing call: estimate gas, preview, confirm, sign, send, and await the block. */
import type { Interface } from "ethers";
import {
  estimateContract,
  fetchBalances,
  fetchContract,
  fetchContractTerms,
  signEthereum,
  type Chain,
  type Coin,
  type ContractCall,
  type FoundTx,
} from "@pyralog/sdk/client";
import { loadCrypto } from "@pyralog/sdk/keys";
import { amountFromText, amountsFromText } from "@pyralog/sdk/text";
import { CommandError, usage } from "@pyralog/sdk/context";
import type { Context } from "../context.ts";
import type { Actor } from "../tx/act.ts";
import {
  assertAffordable,
  gasFromText,
  previewOf,
  withReserve,
  refuseGranters,
} from "@pyralog/sdk/tx";
import { submitFormed } from "../tx/submit-tx.ts";
import { reasonOf } from "./reason.ts";

export interface EthereumAction {
  readonly actor: Actor;
  readonly call: ContractCall;
  readonly spoken: Interface | undefined;
  readonly doing: readonly string[];
}

/** Returns the successful transaction's result, or undefined if no block was awaited. */
export async function submitEthereum(
  context: Context,
  action: EthereumAction,
): Promise<FoundTx | undefined> {
  const { actor, call, spoken, doing } = action;
  const { chain, name } = actor;
  const { rpc, options } = context;
  refuseGranters(context);
  if (options.memo !== undefined) throw usage("contracts read no memo: leave --memo out");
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
  const drafted = { draft: { fee, gasLimit, memo: "", sequence }, gasSimulated };
  const from = { name, address: actor.bytes };
  const shown = "all of this";
  const { chainId } = terms;
  const { data, value } = call;
  const to = call.to.length === 0 ? undefined : call.to;
  return submitFormed(context, {
    from: name,
    chain,
    drafted,
    preview: previewOf(context, { chain, from, drafted, doing, shown }),
    isAnsweredLater: true,
    spoken,
    async signWith(secretKey) {
      const crypto = await loadCrypto();
      const draft = { chainId, gasLimit, gasPrice, to, value, data };
      return (signing) => signEthereum(draft, { ...signing, secretKey, crypto });
    },
  });
}

/** Parses the call's value, which must be in the chain's native token. */
export function valueFrom(text: string | undefined, chain: Chain): bigint {
  if (text === undefined) return 0n;
  const coin = amountFromText(text, chain.denominations);
  assertOwn(coin, chain);
  return coin.amount;
}

function denomOf({ denominations }: Chain): string {
  return denominations[0]?.base ?? "apyr";
}

function assertOwn({ denom }: Coin, chain: Chain): void {
  if (denom !== denomOf(chain)) throw usage(`contracts take ${denomOf(chain)}, and no ${denom}`);
}

/** @throws CommandError `CALL_FAILED` if the call would fail */
async function gasOf(
  { rpc, options: { gas = "auto" } }: Context,
  asked: Pick<EthereumAction, "call" | "spoken"> & { readonly most: bigint },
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
  { options: { fees } }: Context,
  of: { readonly chain: Chain; readonly gasLimit: bigint; readonly gasPrice: bigint },
): bigint {
  const { chain, gasLimit, gasPrice } = of;
  if (fees === undefined) return gasPrice;
  const [coin, ...others] = amountsFromText(fees, chain.denominations);
  if (coin === undefined || others.length > 0) throw usage("--fees takes one amount here");
  assertOwn(coin, chain);
  const price = coin.amount / gasLimit;
  if (price >= gasPrice) return price;
  const least = `${gasPrice * gasLimit}${denomOf(chain)}`;
  throw usage(`--fees ${fees} is too little for ${gasLimit} gas; leave it out, or write ${least}`);
}

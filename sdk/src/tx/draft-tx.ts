/** Builds an unsigned transaction from messages: account, gas, fee and a balance check. */
import {
  expectedSequence,
  fetchAccount,
  fetchBalances,
  simulateTx,
  type Chain,
  type ChainAccount,
  type Coin,
  type TxDraft,
} from "#client";
import type { StoredKey } from "#keys";
import { amountFromText, amountsFromText, bothFromAmount } from "#text";
import type { Any } from "@pyralog/chain/codec";
import { CommandError, refuseSecrets, usage, type CallContext } from "#context";
import { execMessage, grantersOf, type Granters } from "./granters.ts";

/** The maximum cost of a Cosmos or Ethereum transaction. */
export interface Priced {
  readonly draft: Pick<TxDraft, "fee" | "gasLimit" | "memo" | "feeGranter" | "onBehalfOf">;
  /** Gas used in simulation; undefined if the user gave the limit. */
  readonly gasSimulated: bigint | undefined;
}

export interface DraftedTx extends Priced {
  readonly draft: TxDraft;
  readonly accountNumber: bigint;
}

export interface TxPlan {
  readonly from: Pick<StoredKey, "name" | "address"> & Pick<TxDraft, "publicKey" | "keyType">;
  readonly chain: Chain;
  readonly messages: readonly Any[];
  /** What leaves the account besides the fee. */
  readonly spent: readonly Coin[];
}

/** The limit is 1.4 times the simulated gas, since usage in the block differs slightly. */
const gasNumerator = 14n;
const gasDenominator = 10n;
const gasPriceDefault = 1_000_000_000n;
const gasMax = 2n ** 63n - 1n;

/**
 * @throws CommandError `SECRET_TYPED`, `ACCOUNT_UNKNOWN`, `FUNDS_INSUFFICIENT`; ClientError when it
 * would fail.
 */
export async function draftTx(context: CallContext, plan: TxPlan): Promise<DraftedTx> {
  const { from, chain } = plan;
  const { memo = "" } = context.options;
  await refuseSecrets(context, { texts: [memo], place: "memo" });
  const { address } = context.spelled(from.address, chain.prefix);
  const [granters, account, balances] = await Promise.all([
    grantersOf(context),
    fetchAccount(context.rpc, address),
    fetchBalances(context.rpc, address),
  ]);
  if (account === undefined) throw accountUnknown(from.name, { ...granters, address });
  const isOwn = granters.onBehalfOf === undefined;
  // The simulation checks the balances of granters.
  const spent = isOwn ? plan.spent : [];
  const messages = isOwn ? plan.messages : [execMessage(address, plan.messages)];
  assertAffordable({ balances, spent, chain, name: from.name });
  const unpriced = {
    ...granters,
    messages,
    memo,
    fee: [],
    gasLimit: 0n,
    sequence: account.sequence,
    publicKey: from.publicKey,
    keyType: from.keyType,
  };
  const price = priceOf(context, chain);
  const isEmpty = !balances.some(({ denom, amount }) => denom === price.denom && amount > 0n);
  const isSimulated = (context.options.gas ?? "auto") === "auto";
  if (isEmpty && isSimulated && granters.feeGranter === undefined) throw noFee(from.name);
  const { gasLimit, gasSimulated } = await gasOf(context, { ...unpriced, fee: [leastOf(price)] });
  const fee = feeOf(context, { chain, price, gasLimit });
  const ownFee = granters.feeGranter === undefined ? fee : [];
  assertAffordable({ balances, spent: [...spent, ...ownFee], chain, name: from.name });
  return { draft: { ...unpriced, fee, gasLimit }, ...numberOf(account), gasSimulated };
}

/** Checks the balance before any slow work. @throws CommandError `FUNDS_INSUFFICIENT` */
export async function assertHolds(
  context: CallContext,
  {
    from,
    chain,
    spent,
  }: Pick<TxPlan, "chain" | "spent"> & { readonly from: Pick<StoredKey, "name" | "address"> },
): Promise<void> {
  const { address } = context.spelled(from.address, chain.prefix);
  const balances = await fetchBalances(context.rpc, address);
  assertAffordable({ balances, spent, chain, name: from.name });
}

/** Deducting a fee costs gas too, so the simulation includes this minimal fee. */
function leastOf({ denom }: Coin): Coin {
  return { denom, amount: 1n };
}

function numberOf({ accountNumber }: ChainAccount): { readonly accountNumber: bigint } {
  return { accountNumber };
}

async function gasOf(
  context: CallContext,
  draft: TxDraft,
): Promise<{ readonly gasLimit: bigint; readonly gasSimulated: bigint | undefined }> {
  const { gas = "auto" } = context.options;
  if (gas !== "auto") return { gasLimit: gasFromText(gas), gasSimulated: undefined };
  const gasSimulated = await simulate(context, draft);
  return { gasLimit: withReserve(gasSimulated), gasSimulated };
}

export function withReserve(gasSimulated: bigint): bigint {
  return (gasSimulated * gasNumerator + gasDenominator - 1n) / gasDenominator;
}

/** Retries with the expected sequence, since a block may have used the one that was fetched. */
async function simulate({ rpc }: CallContext, draft: TxDraft): Promise<bigint> {
  try {
    return await simulateTx(rpc, draft);
  } catch (error) {
    const sequence = expectedSequence(error);
    if (sequence === undefined) throw error;
    return simulateTx(rpc, { ...draft, sequence });
  }
}

export function gasFromText(text: string): bigint {
  const gas = /^\d{1,19}$/.test(text) ? BigInt(text) : 0n;
  if (gas > 0n && gas <= gasMax) return gas;
  throw usage(`--gas ${text} cannot be; write auto, or a number such as 100000`);
}

/** The gas price from the settings, or the default in the chain's token. */
export function priceOf({ settings }: CallContext, { denominations }: Chain): Coin {
  const { "gas-price": setting } = settings;
  if (setting !== undefined) return amountFromText(setting, denominations);
  return { denom: denominations[0]?.base ?? "apyr", amount: gasPriceDefault };
}

/** `--fees`, or the price of the gas. */
export function feeOf(
  { options: { fees } }: CallContext,
  priced: { readonly chain: Chain; readonly price: Coin; readonly gasLimit: bigint },
): readonly Coin[] {
  const { chain, price, gasLimit } = priced;
  if (fees !== undefined) return amountsFromText(fees, chain.denominations);
  const amount = price.amount * gasLimit;
  return amount === 0n ? [] : [{ denom: price.denom, amount }];
}

export function assertAffordable(bill: {
  readonly balances: readonly Coin[];
  readonly spent: readonly Coin[];
  readonly chain: Chain;
  readonly name: string;
}): void {
  const { denominations } = bill.chain;
  const totals = new Map<string, bigint>();
  for (const { denom, amount } of bill.spent) {
    totals.set(denom, (totals.get(denom) ?? 0n) + amount);
  }
  for (const [denom, needed] of totals) {
    const held = bill.balances.find((coin) => coin.denom === denom)?.amount ?? 0n;
    if (held >= needed) continue;
    throw new CommandError({
      code: "FUNDS_INSUFFICIENT",
      message:
        `${bill.name} holds ${bothFromAmount({ denom, amount: held }, denominations)} and would ` +
        `need ${bothFromAmount({ denom, amount: needed }, denominations)}, the fee included; ` +
        "send less, or pay something in first",
      facts: { denom, held, needed },
    });
  }
}

/** The simulation would name its own minimal fee as what is missing. */
function noFee(name: string): CommandError {
  return new CommandError({
    code: "FUNDS_INSUFFICIENT",
    message: `${name} has no coins for the fee; pay something in, or name a sponsor: --fee-granter`,
  });
}

function accountUnknown(name: string, of: Granters & { readonly address: string }): CommandError {
  const { address, feeGranter } = of;
  // An allowance creates its grantee's account, so there is none.
  const advice =
    feeGranter === undefined
      ? `somebody must pay something to ${address} first`
      : `${feeGranter} must first grant it an allowance: \`pyralog feegrant grant ${address}\``;
  return new CommandError({
    code: "ACCOUNT_UNKNOWN",
    message: `${name} has no account on this chain yet; ${advice}`,
    facts: feeGranter === undefined ? { address } : { address, feeGranter },
  });
}

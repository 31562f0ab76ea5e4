/** What the library's calls share to send an action as a program's account. */
import { ChainError } from "@pyralog/chain/base";
import { fetchBalances } from "#client";
import { partyOf, usage, type CallContext } from "#context";
import { bech32FromAddress } from "#text";
import { grantersOf, prepare, senderOf, type Sending, type Work } from "#tx";
import { coinOf } from "./action.ts";

/** The number of a proposal, a deal or the like. */
export type Id = bigint | number;

/**
 * The largest amount that leaves the action's fee, and a quarter more because gas varies a little;
 * or `feesLeft` times the fee. It is 0 if the account cannot pay the fee twice, and the whole
 * balance if another account pays the fee.
 */
export async function maxAmount(
  context: CallContext,
  asked: Pick<Sending, "from"> & {
    readonly actionOf: (amount: bigint) => Work | Promise<Work>;
    readonly feesLeft?: bigint;
  },
): Promise<bigint> {
  const sender = await senderOf(context, asked);
  const balance = await balanceOf(context, sender);
  if (asked.feesLeft === undefined && !(await paysFee(context, sender))) return balance;
  if (balance < 2n) return 0n;
  try {
    const trial = await asked.actionOf(balance / 2n);
    const fee = (await prepare(context, { ...trial, from: asked.from })).fee[0]?.amount ?? 0n;
    const reserve = asked.feesLeft === undefined ? fee + fee / 4n : fee * asked.feesLeft;
    return balance > reserve ? balance - reserve : 0n;
  } catch (error) {
    if (error instanceof ChainError && error.code === "FUNDS_INSUFFICIENT") return 0n;
    throw error;
  }
}

async function balanceOf(context: CallContext, address: string): Promise<bigint> {
  const { denom } = coinOf(0n, await context.chain());
  const coins = await fetchBalances(context.rpc, address);
  return coins.find((coin) => coin.denom === denom)?.amount ?? 0n;
}

async function paysFee(context: CallContext, sender: string): Promise<boolean> {
  const { feeGranter, onBehalfOf } = await grantersOf(context);
  return feeGranter === undefined ? onBehalfOf === undefined : feeGranter === sender;
}

/** From `pyr1…` or `0x…`, as the chain spells it. @throws RenderError `ADDRESS_INVALID` */
export async function addressOf(context: CallContext, address: string): Promise<string> {
  const { prefix } = await context.chain();
  return bech32FromAddress((await partyOf(context, { address, prefix })).address, prefix);
}

/** Callers in plain JavaScript may pass any type. @throws CommandError `USAGE` */
export function idOf(id: Id): bigint {
  if (/^[1-9]\d{0,17}$/.test(String(id))) return BigInt(id);
  throw usage("an id is a whole number from 1");
}

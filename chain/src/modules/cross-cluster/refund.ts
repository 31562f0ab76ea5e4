/**
 * Refunds of answer fees, from version 2 on. The sender deposits the most that each answer may
 * cost. The agent gets back the fee that its transaction paid, up to a cap that grows with the size
 * of the answer, and the rest of the deposit returns to the sender at once. From version 3 on, the
 * refund goes to whoever paid the fee, or an agent could turn a fee allowance into its own coins.
 */
import { addCoins, gasCosts, type Coins, type Context } from "#execution";
import type { Address } from "#types";
import { acrossAccount, type VersionedServices } from "./services.ts";
import type { Params } from "./wire.ts";

/** An accepted vote, whose fee is refundable. */
export interface Refundable {
  readonly sender: string;
  readonly deposit: Coins;
  readonly readsBytes: number;
}

interface Pricing {
  readonly services: VersionedServices;
  readonly params: Params;
}

type View = Pick<Context, "block" | "store">;

/** The sender's deposit for one cluster's vote. */
export function answerDeposit(view: View, pricing: Pricing): Coins {
  const { params, services } = pricing;
  const { denom, gasPriceMin } = view.block.chain;
  const readsGas =
    services.version < 2 ? 0n : BigInt(params.readsBytesMax) * gasPerByte(view, pricing);
  return coinsOf(denom, (params.answerGas + readsGas) * gasPriceMin);
}

/** The cost of sending and storing a byte, plus 50 % for the gas limit's margin. */
function gasPerByte({ store }: View, { services }: Pricing): bigint {
  const { txSizeCostPerByte } = services.accounts.params(store);
  return ((txSizeCostPerByte + BigInt(gasCosts.writeByte)) * 3n) / 2n;
}

/** The answers of one message share its transaction's fee in proportion to their caps. */
export function refundAgent(
  context: Context,
  refunding: Pricing & {
    readonly agent: Address;
    readonly answers: readonly Refundable[];
  },
): void {
  const { services, params, agent, answers } = refunding;
  const { denom, gasPriceMin } = context.block.chain;
  const byteGas = gasPerByte(context, refunding);
  const capOf = ({ deposit, readsBytes }: Refundable): bigint =>
    min(amountIn(deposit, denom), (params.answerGas + BigInt(readsBytes) * byteGas) * gasPriceMin);
  let capsLeft = answers.reduce((sum, answer) => sum + capOf(answer), 0n);
  const refund = min(amountIn(context.fee ?? [], denom), capsLeft);
  let refundLeft = refund;
  const unused = new Map<string, Coins>();
  for (const answer of answers) {
    const cap = capOf(answer);
    // Rounded down; the last share takes what is left.
    const share = cap === 0n ? 0n : (refundLeft * cap) / capsLeft;
    [refundLeft, capsLeft] = [refundLeft - share, capsLeft - cap];
    const rest = answer.deposit.flatMap((coin) =>
      coin.denom === denom ? coinsOf(denom, coin.amount - share) : [coin],
    );
    unused.set(answer.sender, addCoins(unused.get(answer.sender) ?? [], rest));
  }
  const pay = (to: Address, coins: Coins): void => {
    if (coins.length > 0) services.coins.transfer(context, { from: acrossAccount, to, coins });
  };
  pay(services.version >= 3 ? (context.feeSource ?? agent) : agent, coinsOf(denom, refund));
  // In the order of the message, which is the same on every machine.
  for (const [sender, coins] of unused)
    pay(context.block.addresses.require(sender, "sender"), coins);
}

function coinsOf(denom: string, amount: bigint): Coins {
  return amount === 0n ? [] : [{ denom, amount }];
}

function amountIn(coins: Coins, denom: string): bigint {
  return coins.find((coin) => coin.denom === denom)?.amount ?? 0n;
}

function min(one: bigint, other: bigint): bigint {
  return one < other ? one : other;
}

/**
 * The governance account holds the deposits of open proposals in escrow, and is also the signer of
 * every proposal's messages. Only its balance beyond those deposits may be spent. Version 1 of the
 * module did not enforce that, so its state can owe more deposits than the account holds.
 */
import {
  coinToMessage,
  coinsToText,
  refusals,
  TxError,
  type CoinKeeper,
  type Context,
  type Store,
} from "@pyralog/chain/execution";
import { depositsUnder, govAccount, type Deposit } from "./deposits.ts";
import { isOpen, readProposal } from "./proposals.ts";
import { depositsPrefix, idOf, ofPersonKey, votesPrefix } from "./state-keys.ts";
import { depositCoinsWire } from "./wire.ts";

/** A denomination of which the account holds less than it owes to depositors. */
export interface Shortfall {
  readonly denom: string;
  readonly held: bigint;
  readonly owed: bigint;
}

export function shortfalls(store: Store, coins: CoinKeeper): readonly Shortfall[] {
  return shortfallsOf(depositsUnder(store, depositsPrefix), { store, coins });
}

function shortfallsOf(
  deposits: readonly Deposit[],
  { store, coins }: { readonly store: Store; readonly coins: CoinKeeper },
): readonly Shortfall[] {
  const sums = new Map<string, bigint>();
  for (const { denom, amount } of deposits.flatMap((deposit) => deposit.amount)) {
    sums.set(denom, (sums.get(denom) ?? 0n) + amount);
  }
  return Array.from(sums, ([denom, owed]) => {
    return { denom, owed, held: coins.balance(store, { address: govAccount, denom }) };
  }).filter(({ held, owed }) => held < owed);
}

/**
 * Checks the outcome instead of the messages, so it covers every way of moving coins.
 * @throws TxError `INSUFFICIENT_FUNDS`
 */
export function requireDepositsCovered(store: Store, coins: CoinKeeper): void {
  const [short] = shortfalls(store, coins);
  if (short === undefined) return;
  const detail =
    `the messages would spend ${short.owed - short.held}${short.denom} of the deposits of open ` +
    "proposals; to pay from the community pool, use MsgCommunityPoolSpend";
  throw new TxError(refusals.INSUFFICIENT_FUNDS, detail);
}

/**
 * The deposits of open proposals, reduced pro rata to what the account holds. The running total is
 * rounded down, so the shares add up to the balance exactly. A deposit may be left with no coins.
 */
export function coveredDeposits(store: Store, coins: CoinKeeper): readonly Deposit[] {
  const deposits = depositsUnder(store, depositsPrefix).filter(({ id }) => isOpenId(store, id));
  const short = new Map(shortfallsOf(deposits, { store, coins }).map((one) => [one.denom, one]));
  const totals = new Map<string, bigint>();
  return deposits.map((deposit) => ({
    ...deposit,
    amount: deposit.amount.flatMap(({ denom, amount }) => {
      const { held, owed } = short.get(denom) ?? { held: 1n, owed: 1n };
      const before = totals.get(denom) ?? 0n;
      totals.set(denom, before + amount);
      const share = ((before + amount) * held) / owed - (before * held) / owed;
      return share === 0n ? [] : [{ denom, amount: share }];
    }),
  }));
}

/** Version 1 let a passed proposal vote or deposit on itself, which left those records behind. */
export function isOpenId(store: Store, id: bigint): boolean {
  const proposal = readProposal(store, id);
  return proposal !== undefined && isOpen(proposal);
}

/** Migrates from version 1: every deposit can then be refunded, so every proposal ends. */
export function repairEscrow({ store, events, block }: Context, coins: CoinKeeper): void {
  const covered = coveredDeposits(store, coins);
  for (const prefix of [depositsPrefix, votesPrefix]) {
    const keys = Array.from(store.scan({ prefix, keysOnly: true }), ([key]) => key);
    for (const key of keys) if (!isOpenId(store, idOf(key))) store.delete(key);
  }
  const recorded = depositsUnder(store, depositsPrefix);
  for (const [index, { id, depositor, amount }] of covered.entries()) {
    const [before, after] = [coinsToText(recorded[index]?.amount ?? []), coinsToText(amount)];
    if (before === after) continue;
    const key = ofPersonKey(depositsPrefix, { id, person: depositor });
    const value = { coins: amount.map(coinToMessage) };
    if (amount.length === 0) store.delete(key);
    else store.write(key, { codec: depositCoinsWire, value });
    events.emit("deposit_reduced", {
      proposal_id: id.toString(),
      depositor: block.addresses.text(depositor),
      deposited: before,
      amount: after,
    });
  }
}

/** When a transaction takes the place of another with the same sender and sequence. */
import type { CheckTxResponse, FeeBid } from "#abci";

const bumpPercent = 10n;

/**
 * geth's rule: both caps must rise by 10 %, rounded down, and by one unit at least. Unlike there, a
 * tip of zero may stay zero: that is the tip which nodes suggest, and wallets multiply it.
 */
export function outbids(bid: FeeBid | undefined, old: FeeBid | undefined): boolean {
  if (bid === undefined || old === undefined) return false;
  return (
    isBumped(bid.feeCap, old.feeCap) && (old.tipCap === 0n || isBumped(bid.tipCap, old.tipCap))
  );
}

function isBumped(amount: bigint, old: bigint): boolean {
  return amount > old && amount >= (old * (100n + bumpPercent)) / 100n;
}

/** A refusal for the sequence alone, as the acceptance that it is if the pool agrees. */
export function asAccepted(response: CheckTxResponse): CheckTxResponse {
  const events = response.replacement?.events ?? response.events;
  return { ...response, code: 0, codespace: "", log: "", events };
}

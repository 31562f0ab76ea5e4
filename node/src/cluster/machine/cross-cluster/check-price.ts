/** Whether a part pays for the keys of priced grants. It needs no values from shards. */
import { equalBytes } from "@pyralog/chain/base";
import type { etcd } from "@pyralog/chain/codec";
import { isSingle, keyRange, writtenRanges, type KeyRange } from "#cluster/mvcc";
import { rangeOfPrefix } from "./grants.ts";

/**
 * Values that are read travel with the vote, before the outcome. A sender who could make the
 * transaction abort after a vote to commit would get them for nothing.
 */
export const deliveryHeights = {
  /** From the submission to the deadline. */
  min: 20n,
  /** A vote with values is not sent this close to the deadline. */
  late: 5n,
} as const;

interface Offer extends KeyRange {
  readonly grant: etcd.AccountGrant;
}

interface Priced {
  readonly part: etcd.ChainPart;
  readonly txn: etcd.TxnRequest;
  /** The sender's. */
  readonly grants: readonly etcd.AccountGrant[];
  readonly height: bigint;
}

export function checkPrice({
  part,
  txn,
  grants,
  height,
}: Priced): "price" | "delivery" | undefined {
  if (grants.every(({ price }) => price === undefined)) return undefined;
  const readable = grants
    .toSorted((one, other) => other.prefix.length - one.prefix.length)
    .map((grant) => ({ ...rangeOfPrefix(grant.prefix), grant }));
  const writable = readable.filter(({ grant }) => !grant.isReadOnly);
  const gets = txn.success.flatMap(({ requestRange }) => requestRange ?? []).map(rangeOf);
  const charges = [
    ...chargesFor([...txn.compare.map(rangeOf), ...gets], readable),
    ...chargesFor([...writtenRanges({ txn })], writable),
  ];
  if (charges.length === 0) return undefined;
  const { payment, deadline } = part;
  if (payment === undefined || !isPaid(charges, payment)) return "price";
  if (chargesFor(gets, readable).length === 0) return undefined;
  return payment.isOnlyPart && deadline - height >= deliveryHeights.min ? undefined : "delivery";
}

function rangeOf({ key, rangeEnd }: Pick<etcd.RangeRequest, "key" | "rangeEnd">): KeyRange {
  return keyRange(key, rangeEnd);
}

interface Charge {
  readonly range: KeyRange;
  readonly price: etcd.GrantPrice;
}

/** `offers` come longest prefix first, and the first that has a key sets its price. */
function chargesFor(ranges: readonly KeyRange[], offers: readonly Offer[]): readonly Charge[] {
  return ranges.flatMap((range) => {
    const overlapping = offers.filter(({ from, to }) => from < range.to && range.from < to);
    const whole = overlapping.findIndex(({ from, to }) => from <= range.from && range.to <= to);
    const deciding = whole < 0 ? overlapping : overlapping.slice(0, whole + 1);
    return deciding.flatMap(({ grant: { price } }) => (price ? [{ range, price }] : []));
  });
}

/** A key counts once, at its highest price. A range is not sold: its keys are not counted. */
function isPaid(charges: readonly Charge[], payment: etcd.PartPayment): boolean {
  const owed = new Map<string, bigint>();
  for (const { range, price } of charges) {
    if (!isSingle(range) || !equalBytes(price.payee, payment.payee)) return false;
    const amount = BigInt(price.amount);
    if (amount > (owed.get(range.from) ?? 0n)) owed.set(range.from, amount);
  }
  return [...owed.values()].reduce((sum, amount) => sum + amount, 0n) <= BigInt(payment.amount);
}

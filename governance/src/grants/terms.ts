/** What authorizations and allowances have in common: packed types, spend limits and times. */
import { ChainError } from "@pyralog/chain/base";
import type { Any, CoinMessage, Message } from "@pyralog/chain/codec";
import {
  executionLimits,
  refusals,
  someCoinsFromMessage,
  TxError,
  type Coins,
  type MessageType,
  type Refusal,
} from "@pyralog/chain/execution";
import { timeFromWire, timeToRfc3339, type Time } from "@pyralog/chain/types";
import { grantLimits } from "./limits.ts";
import type { GrantServices } from "./parties.ts";

export type Timestamp = Parameters<typeof timeFromWire>[0];

const strictly = { unknown: "reject", strict: true, itemsMax: executionLimits.itemsMax } as const;

/** Returns undefined if it holds another type. @throws CodecError */
export function unpack<Value>(wire: Message<Value>, { typeUrl, value }: Any): Value | undefined {
  return typeUrl === `/${wire.name}` ? wire.decode(value, strictly) : undefined;
}

export function pack<Value>(wire: Message<Value>, value: Value): Any {
  return { typeUrl: `/${wire.name}`, value: wire.encode(value) };
}

/** @throws TxError `INVALID_COINS` */
export function parseLimit(coins: readonly CoinMessage[]): Coins {
  if (coins.length <= executionLimits.coinsMax) return someCoinsFromMessage(coins);
  throw new TxError(refusals.INVALID_COINS, `more than ${executionLimits.coinsMax} coins`);
}

/** What remains of `limit`; undefined if it does not cover `spent`. */
export function remainder(limit: Coins, spent: Coins): Coins | undefined {
  const left = new Map(limit.map(({ denom, amount }) => [denom, amount]));
  for (const { denom, amount } of spent) {
    const rest = (left.get(denom) ?? 0n) - amount;
    if (rest < 0n) return undefined;
    left.set(denom, rest);
  }
  return Array.from(left, ([denom, amount]) => ({ denom, amount })).filter(
    ({ amount }) => amount > 0n,
  );
}

/** @throws TxError `INVALID_REQUEST` if the list is too long or repeats an entry. */
export function checkList(items: readonly string[]): void {
  if (items.length > grantLimits.listItemsMax) {
    const detail = `a list of ${items.length} entries, at most ${grantLimits.listItemsMax}`;
    throw new TxError(refusals.INVALID_REQUEST, detail);
  }
  if (new Set(items).size < items.length) {
    throw new TxError(refusals.INVALID_REQUEST, "duplicate entry in a list");
  }
}

/** @throws TxError `UNKNOWN_REQUEST` */
export function requireMessageType(
  typeUrl: string,
  services: GrantServices,
): Pick<MessageType, "isNestable"> {
  const type = services.messageType(typeUrl);
  if (type !== undefined) return type;
  throw new TxError(refusals.UNKNOWN_REQUEST, `${typeUrl.slice(0, 128)} doesn't exist`);
}

/** @throws TxError with the given refusal unless the time is in the years 1 to 9999. */
export function parseTime(timestamp: Timestamp, refusal: Refusal): Time {
  try {
    return timeFromWire(timestamp);
  } catch (error) {
    if (!(error instanceof ChainError)) throw error;
    throw new TxError(refusal, "the time is out of range");
  }
}

/** @throws TxError with the given refusal for a time before 1970, which no queue key holds. */
export function checkExpiration(expiration: Timestamp | undefined, refusal: Refusal): void {
  if (expiration === undefined || parseTime(expiration, refusal) >= 0n) return;
  throw new TxError(refusal, "expiration time cannot be negative");
}

/** A grant is valid up to and including its expiration. */
export function isExpired(expiration: Timestamp | undefined, now: Time): boolean {
  return expiration !== undefined && timeFromWire(expiration) < now;
}

export function timeToText(timestamp: Timestamp | undefined): string | undefined {
  return timestamp && timeToRfc3339(timeFromWire(timestamp));
}

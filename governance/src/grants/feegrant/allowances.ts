/** Basic, periodic and allowed-message allowances: their checks, amino JSON, and use by a fee. */
import { authz, feegrant, type Any } from "@pyralog/chain/codec";
import {
  coinsToText,
  coinToAmino,
  coinToMessage,
  refusals,
  TxError,
  type AminoValue,
  type BoundMessage,
  type Coins,
} from "@pyralog/chain/execution";
import { createTime, timeToWire, type Time } from "@pyralog/chain/types";
import { grantLimits } from "../limits.ts";
import { feegrantRefusals } from "../refusals.ts";
import {
  checkExpiration,
  checkList,
  pack,
  parseLimit,
  parseTime,
  remainder,
  timeToText,
  unpack,
  type Timestamp,
} from "../terms.ts";

interface Use {
  readonly fee: Coins;
  readonly messages: readonly BoundMessage[];
  readonly now: Time;
}

export interface Allowance {
  readonly expiration: Timestamp | undefined;
  /** Empty if it covers every message type. */
  readonly allowedMessages: readonly string[];
  /** Whether its period names a denomination that its total lacks, or has spent. */
  readonly isPeriodUncovered?: boolean | undefined;
  readonly amino: () => AminoValue;
  /** Returns what remains of the allowance. @throws TxError if it does not cover the use. */
  readonly accept: (use: Use) => Any | "spent";
}

const second = 1_000_000_000n;
const execUrl = `/${authz.msgExecWire.name}`;

/** @throws TxError, CodecError */
export function parseAllowance(packed: Any): Allowance {
  const wire = unpack(feegrant.allowedMsgWire, packed);
  if (wire === undefined) return parseUnfiltered(packed);
  const { allowedMessages } = wire;
  if (allowedMessages.length === 0) throw new TxError(feegrantRefusals.NO_MESSAGES);
  checkList(allowedMessages);
  const inner = parseUnfiltered(wire.allowance);
  return {
    expiration: inner.expiration,
    allowedMessages,
    isPeriodUncovered: inner.isPeriodUncovered,
    amino: () => ({
      type: "cosmos-sdk/AllowedMsgAllowance",
      value: { allowance: inner.amino(), allowed_messages: allowedMessages },
    }),
    accept(use) {
      requireAllowed(use.messages, new Set(allowedMessages));
      const allowance = inner.accept(use);
      if (allowance === "spent") return allowance;
      return pack(feegrant.allowedMsgWire, { allowance, allowedMessages });
    },
  };
}

/**
 * Unlike the SDK, applies the list inside `MsgExec` too, or wrapping would evade it. A list of
 * `MsgExec` alone restricts nothing inside, since it would otherwise cover no transaction.
 */
function requireAllowed(messages: readonly BoundMessage[], allowed: ReadonlySet<string>): void {
  for (const { typeUrl, nested } of messages) {
    if (!allowed.has(typeUrl)) {
      const detail = `${typeUrl} does not exist in allowed messages`;
      throw new TxError(feegrantRefusals.MESSAGE_NOT_ALLOWED, detail);
    }
    if (typeUrl !== execUrl || allowed.size > 1) requireAllowed(nested, allowed);
  }
}

function parseUnfiltered(packed: Any): Allowance {
  const periodic = unpack(feegrant.periodicWire, packed);
  if (periodic !== undefined) return parsePeriodic(periodic);
  const basic = unpack(feegrant.basicWire, packed);
  if (basic === undefined) {
    const detail = `expected a basic or periodic allowance, got "${packed.typeUrl.slice(0, 128)}"`;
    throw new TxError(feegrantRefusals.NO_ALLOWANCE, detail);
  }
  const total = parseBasic(basic);
  return {
    expiration: basic.expiration,
    allowedMessages: [],
    amino: () => ({ type: "cosmos-sdk/BasicAllowance", value: basicToAmino(basic) }),
    accept({ fee }) {
      const left = spendTotal(basic, { total, fee });
      return left === "spent" ? left : pack(feegrant.basicWire, left);
    },
  };
}

/** Returns the total limit, which is empty if there is none. */
function parseBasic({ spendLimit, expiration }: feegrant.BasicAllowance): Coins {
  checkExpiration(expiration, feegrantRefusals.INVALID_DURATION);
  return parseLimit(spendLimit);
}

function spendTotal(
  basic: feegrant.BasicAllowance,
  { total, fee }: { readonly total: Coins; readonly fee: Coins },
): feegrant.BasicAllowance | "spent" {
  if (total.length === 0) return basic;
  const left = spend(total, { fee, name: "total limit" });
  return left.length === 0 ? "spent" : { ...basic, spendLimit: left.map(coinToMessage) };
}

function parsePeriodic(wire: feegrant.PeriodicAllowance): Allowance {
  const total = parseBasic(wire.basic);
  const [perPeriod, canSpend] = [
    parseLimit(wire.periodSpendLimit),
    parseLimit(wire.periodCanSpend),
  ];
  if (perPeriod.length === 0) {
    throw new TxError(refusals.INVALID_COINS, "period spend limit must be positive");
  }
  const period = parsePeriod(wire.period);
  const reset = parseTime(wire.periodReset, feegrantRefusals.INVALID_DURATION);
  return {
    expiration: wire.basic.expiration,
    allowedMessages: [],
    isPeriodUncovered: capped(perPeriod, total).length < perPeriod.length,
    amino: () => ({ type: "cosmos-sdk/PeriodicAllowance", value: periodicToAmino(wire) }),
    accept({ fee, now }) {
      const isNew = now >= reset;
      const budget = isNew ? capped(perPeriod, total) : canSpend;
      const periodCanSpend = spend(budget, { fee, name: "period limit" }).map(coinToMessage);
      const basic = spendTotal(wire.basic, { total, fee });
      if (basic === "spent") return basic;
      // After a whole period without use, the next period starts now.
      const next = now > reset + period ? now + period : reset + period;
      const periodReset = isNew ? timeToWire(createTime(next)) : wire.periodReset;
      return pack(feegrant.periodicWire, { ...wire, basic, periodCanSpend, periodReset });
    },
  };
}

/** The smaller amount of each denomination. An empty cap is no limit. */
function capped(coins: Coins, cap: Coins): Coins {
  if (cap.length === 0) return coins;
  return coins.flatMap((coin) => {
    const most = cap.find(({ denom }) => denom === coin.denom);
    return most === undefined ? [] : [most.amount < coin.amount ? most : coin];
  });
}

function parsePeriod({ seconds, nanos }: feegrant.PeriodicAllowance["period"]): bigint {
  const { periodSecondsMax } = grantLimits;
  if (seconds >= 0n && seconds <= periodSecondsMax && nanos >= 0 && nanos < second) {
    return seconds * second + BigInt(nanos);
  }
  const detail = `a period lasts 0 to ${periodSecondsMax} seconds`;
  throw new TxError(feegrantRefusals.INVALID_DURATION, detail);
}

function spend(limit: Coins, { fee, name }: { readonly fee: Coins; readonly name: string }): Coins {
  const left = remainder(limit, fee);
  if (left !== undefined) return left;
  const rest = limit.length > 0 ? coinsToText(limit) : "nothing";
  const detail = `${name}: the fee is ${coinsToText(fee)}, with ${rest} left`;
  throw new TxError(feegrantRefusals.FEE_LIMIT_EXCEEDED, detail);
}

function basicToAmino({ spendLimit, expiration }: feegrant.BasicAllowance): AminoValue {
  return { expiration: timeToText(expiration), spend_limit: spendLimit.map(coinToAmino) };
}

function periodicToAmino(wire: feegrant.PeriodicAllowance): AminoValue {
  return {
    basic: basicToAmino(wire.basic),
    period: parsePeriod(wire.period).toString(),
    period_can_spend: wire.periodCanSpend.map(coinToAmino),
    period_reset: timeToText(wire.periodReset),
    period_spend_limit: wire.periodSpendLimit.map(coinToAmino),
  };
}

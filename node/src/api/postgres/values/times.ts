/** Dates, times and intervals. Binary ones count days or microseconds from 2000-01-01, in UTC. */
import { int32, int64 } from "../fields.ts";
import { PostgresError } from "../postgres-error.ts";
import { plainText, type Format } from "./format.ts";

const dayMicros = 86_400_000_000n;
/** The Gregorian calendar repeats after 400 years. */
const eraDays = 146_097;
/** From 2000-03-01, where a year of the calculation starts, back to the epoch. */
const marchDays = 60;
const [int32Max, int64Max] = [2 ** 31 - 1, 2n ** 63n - 1n];
/** 4714-11-24 BC, PostgreSQL's first day. */
const daysMin = -2_451_545;

export const date: Format = {
  fromJson: withEraLast,
  toBinary(text) {
    if (text.endsWith("infinity")) return int32(text === "infinity" ? int32Max : -int32Max - 1);
    return int32(daysFrom(text));
  },
  fromBinary(reader) {
    const days = reader.int32();
    if (Math.abs(days) >= int32Max) return days > 0 ? "infinity" : "-infinity";
    return dateText(days, "");
  },
  toParameter: withEraAfterDate,
};

export const time: Format = {
  fromJson: plainText,
  toBinary: (text) => int64(microsFrom(text)),
  fromBinary(reader) {
    const micros = reader.int64();
    if (micros < 0n || micros > dayMicros) throw outOfRange();
    return clockText(micros);
  },
};

export const timestamp: Format = timestampIn("");
export const timestamptz: Format = timestampIn("+00");

export const interval: Format = {
  fromJson(value) {
    const { months, days, micros } = Object(value);
    return intervalText({ months: Number(months), days: Number(days) }, BigInt(micros));
  },
  toBinary(text) {
    const count = (unit: string): number => Number(RegExp(`(\\S+) ${unit}`).exec(text)?.[1] ?? 0);
    const micros = /-\d+:/.test(text) ? -microsFrom(text) : microsFrom(text);
    const months = 12 * count("year") + count("mon");
    return Buffer.concat([int64(micros), int32(count("day")), int32(months)]);
  },
  fromBinary(reader) {
    const [micros, days] = [reader.int64(), reader.int32()];
    return intervalText({ months: reader.int32(), days }, micros);
  },
  toParameter: (text) => text.replaceAll("+", ""),
};

function timestampIn(zone: string): Format {
  return {
    // PostgreSQL has no nanoseconds.
    fromJson: (value) => withEraLast(value).replace(/(\.\d{6})\d+/, "$1"),
    toBinary(text) {
      if (text.endsWith("infinity")) return int64(text === "infinity" ? int64Max : -int64Max - 1n);
      return int64(BigInt(daysFrom(text)) * dayMicros + microsFrom(text));
    },
    fromBinary(reader) {
      const micros = reader.int64();
      if (micros >= int64Max || micros < -int64Max) return micros > 0n ? "infinity" : "-infinity";
      const inDay = ((micros % dayMicros) + dayMicros) % dayMicros;
      return dateText(Number((micros - inDay) / dayMicros), ` ${clockText(inDay)}${zone}`);
    },
    toParameter: withEraAfterDate,
  };
}

/** DuckDB writes `0044-03-15 (BC) 12:00:00`, and PostgreSQL `0044-03-15 12:00:00 BC`. */
function withEraLast(value: unknown): string {
  const text = plainText(value);
  return text.includes(" (BC)") ? `${text.replace(" (BC)", "")} BC` : text;
}

function withEraAfterDate(text: string): string {
  return text.endsWith(" BC") ? text.replace(" BC", "").replace(/^[\d-]+/, "$& (BC)") : text;
}

function daysFrom(text: string): number {
  const [written = 0, month = 0, day = 0] = text.split(/[- ]/, 3).map(Number);
  const year = (text.endsWith(" BC") ? 1 - written : written) - 2000 - (month <= 2 ? 1 : 0);
  const inYear = Math.floor((153 * ((month + 9) % 12) + 2) / 5) + day - 1;
  const days = daysBefore(year) + inYear + marchDays;
  if (days < daysMin) throw outOfRange();
  return days;
}

/** From 2000-03-01 to the same day this many years later. */
function daysBefore(years: number): number {
  return 365 * years + Math.floor(years / 4) - Math.floor(years / 100) + Math.floor(years / 400);
}

function dateText(days: number, rest: string): string {
  if (days < daysMin) throw outOfRange();
  let years = Math.floor((400 * (days - marchDays)) / eraDays) + 1;
  while (daysBefore(years) > days - marchDays) years--;
  const inYear = days - marchDays - daysBefore(years);
  const fromMarch = Math.floor((5 * inYear + 2) / 153);
  const day = inYear - Math.floor((153 * fromMarch + 2) / 5) + 1;
  const year = 2000 + years + (fromMarch >= 10 ? 1 : 0);
  const written = String(year > 0 ? year : 1 - year).padStart(4, "0");
  return `${written}-${two(((fromMarch + 2) % 12) + 1)}-${two(day)}${rest}${year > 0 ? "" : " BC"}`;
}

function microsFrom(text: string): bigint {
  const [, hours = 0, minutes = 0, seconds = 0, fraction = ""] =
    /(\d+):(\d\d):(\d\d)(?:\.(\d{1,6}))?/.exec(text) ?? [];
  const whole = (BigInt(hours) * 60n + BigInt(minutes)) * 60n + BigInt(seconds);
  return whole * 1_000_000n + BigInt(fraction.padEnd(6, "0"));
}

function clockText(micros: bigint): string {
  const seconds = micros / 1_000_000n;
  const fraction = `.${String(micros % 1_000_000n).padStart(6, "0")}`.replace(/\.?0*$/, "");
  return [seconds / 3600n, (seconds / 60n) % 60n, seconds % 60n].map(two).join(":") + fraction;
}

/** In the style `postgres`, where a positive part after a negative one has a sign. */
function intervalText({ months, days }: Record<"months" | "days", number>, micros: bigint): string {
  const parts: string[] = [];
  const plus = (): string => (parts.at(-1)?.startsWith("-") === true ? "+" : "");
  const counts = { year: Math.trunc(months / 12), mon: months % 12, day: days };
  for (const [unit, count] of Object.entries(counts)) {
    if (count === 0) continue;
    parts.push(`${count > 0 ? plus() : ""}${count} ${unit}${count === 1 ? "" : "s"}`);
  }
  if (micros < 0n) parts.push(`-${clockText(-micros)}`);
  else if (micros > 0n || parts.length === 0) parts.push(plus() + clockText(micros));
  return parts.join(" ");
}

function two(number: number | bigint): string {
  return String(number).padStart(2, "0");
}

function outOfRange(): PostgresError {
  return new PostgresError("datetimeFieldOverflow", "a date or time is out of PostgreSQL's range");
}

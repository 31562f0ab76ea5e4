/** ISO 8601 dates and times of the years 1 to 9999, printed as PostgreSQL prints them in UTC. */

interface Day {
  readonly year: number;
  readonly month: number;
  readonly day: number;
}

const datePattern = /^(\d{4})-(\d\d)-(\d\d)$/;
const timePattern = /^[Tt ](\d\d):(\d\d)(?::(\d\d)(?:\.(\d{1,18}))?)?(.*)$/s;
const zonePattern = /^ ?(?:[Zz]|UTC|([+-])(0\d|1[0-5])(?::?([0-5]\d))?)$/;
const dateLength = 10;
const secondMicros = 1_000_000;
const dayMicros = 86_400 * secondMicros;

export function isDate(text: string): boolean {
  return dayOf(text) !== undefined;
}

/** Rounds to microseconds. Unless `isZoned`, an offset is ignored, as in PostgreSQL. */
export function timestampFromText(text: string, isZoned: boolean): string | undefined {
  const day = dayOf(text.slice(0, dateLength));
  const time = timeOf(text.length > dateLength ? text.slice(dateLength) : " 00:00");
  if (day === undefined || time === undefined) return undefined;
  const micros = time.micros - (isZoned ? time.offsetMicros : 0);
  const days = micros < 0 ? -1 : Number(micros >= dayMicros);
  const moved = days === 0 ? day : days < 0 ? dayBefore(day) : dayAfter(day);
  if (moved.year < 1 || moved.year > 9999) return undefined;
  const date = `${padded(moved.year, 4)}-${padded(moved.month, 2)}-${padded(moved.day, 2)}`;
  return `${date} ${textFromMicros(micros - days * dayMicros)}${isZoned ? "+00" : ""}`;
}

function dayOf(text: string): Day | undefined {
  const found = datePattern.exec(text);
  if (found === null) return undefined;
  const [year, month, day] = [Number(found[1]), Number(found[2]), Number(found[3])];
  const isValid = year >= 1 && month >= 1 && month <= 12 && day >= 1 && day <= daysIn(year, month);
  return isValid ? { year, month, day } : undefined;
}

function timeOf(text: string): { micros: number; offsetMicros: number } | undefined {
  const [, hour, minute, second = "0", fraction = "", zone = ""] = timePattern.exec(text) ?? [];
  const [hours, minutes, seconds] = [Number(hour), Number(minute), Number(second)];
  const offsetMicros = zone === "" ? 0 : offsetOf(zone);
  if (!(hours < 24 && minutes < 60 && seconds <= 60) || offsetMicros === undefined) {
    return undefined;
  }
  const micros = (3600 * hours + 60 * minutes + seconds) * secondMicros + microsOf(fraction);
  return { micros, offsetMicros };
}

function offsetOf(zone: string): number | undefined {
  const found = zonePattern.exec(zone);
  if (found === null) return undefined;
  const minutes = 60 * Number(found[2] ?? 0) + Number(found[3] ?? 0);
  return (found[1] === "-" ? -60 : 60) * minutes * secondMicros;
}

/** Half a microsecond rounds to the even one. */
function microsOf(fraction: string): number {
  const micros = Number(fraction.slice(0, 6).padEnd(6, "0"));
  const rest = fraction.slice(6).replace(/0+$/, "");
  return micros + (rest === "5" ? micros % 2 : Number(rest > "5"));
}

function textFromMicros(micros: number): string {
  const seconds = (micros - (micros % secondMicros)) / secondMicros;
  const minutes = (seconds - (seconds % 60)) / 60;
  const hours = (minutes - (minutes % 60)) / 60;
  const fraction = `.${padded(micros % secondMicros, 6)}`.replace(/\.?0*$/, "");
  return `${padded(hours, 2)}:${padded(minutes % 60, 2)}:${padded(seconds % 60, 2)}${fraction}`;
}

function dayAfter({ year, month, day }: Day): Day {
  if (day < daysIn(year, month)) return { year, month, day: day + 1 };
  return month < 12 ? { year, month: month + 1, day: 1 } : { year: year + 1, month: 1, day: 1 };
}

function dayBefore({ year, month, day }: Day): Day {
  if (day > 1) return { year, month, day: day - 1 };
  if (month > 1) return { year, month: month - 1, day: daysIn(year, month - 1) };
  return { year: year - 1, month: 12, day: 31 };
}

function daysIn(year: number, month: number): number {
  if (month !== 2) return [4, 6, 9, 11].includes(month) ? 30 : 31;
  return year % 4 === 0 && (year % 100 !== 0 || year % 400 === 0) ? 29 : 28;
}

function padded(number: number, length: number): string {
  return String(number).padStart(length, "0");
}

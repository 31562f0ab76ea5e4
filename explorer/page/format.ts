import { displayFromAmount, plain } from "@pyralog/sdk/text";
import { chain, denom } from "./chain/head.ts";

export function count(value: bigint | number): string {
  return value.toLocaleString("en");
}

export function counted(value: bigint | number, noun: string): string {
  return `${count(value)} ${noun}${Number(value) === 1 ? "" : "s"}`;
}

export function exactAmount(coin: {
  readonly denom: string;
  readonly amount: bigint | string;
}): string {
  return displayFromAmount(
    { denom: coin.denom, amount: BigInt(coin.amount) },
    chain().denominations,
  );
}

export function amounts(coins: readonly Parameters<typeof exactAmount>[0][]): string {
  return coins.length === 0 ? "None" : coins.map(exactAmount).join(", ");
}

/** Sanitises an untrusted name to one line. */
export function named(text: string, fallback: string): string {
  const shown = plain(text).trim();
  return shown === "" ? fallback : shown;
}

/** An amount of the chain's token, cut to four decimals, or below 1 to six significant digits. */
export function tokens(amount: bigint | string): string {
  const exact = exactAmount({ denom: denom(), amount });
  return exact.replace(exact.startsWith("0.") ? /(\.0*[1-9]\d{5})\d+/ : /(\.\d{4})\d+/, "$1");
}

export function share(part: bigint, whole: bigint): number {
  return whole === 0n ? 0 : Number((part * 1_000_000n) / whole) / 1_000_000;
}

export function percent(value: number): string {
  if (value > 0 && value < 0.001) return "under 0.1%";
  if (value > 0.999 && value < 1) return "over 99.9%";
  return `${Number((value * 100).toFixed(1))}%`;
}

export function duration(seconds: number): string {
  if (seconds < 120) return `${Math.max(0, Math.round(seconds))} s`;
  if (seconds < 7_200) return `${Math.round(seconds / 60)} min`;
  return seconds < 172_800
    ? `${Math.round(seconds / 3_600)} h`
    : `${Math.round(seconds / 86_400)} days`;
}

export function dateTime(ms: number): string {
  return new Date(ms).toLocaleString(undefined, { dateStyle: "medium", timeStyle: "medium" });
}

export function short(text: string): string {
  return text.length <= 20 ? text : `${text.slice(0, 10)}…${text.slice(-6)}`;
}

export function byteSize(bytes: number): string {
  const power = Math.min(Math.floor(Math.log10(Math.max(bytes, 1)) / 3), 4);
  const unit = ["B", "kB", "MB", "GB", "TB"][power];
  return `${Number((bytes / 1_000 ** power).toFixed(1))} ${unit}`;
}

export function capitalised(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}

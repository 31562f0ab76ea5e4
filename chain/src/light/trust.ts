/** The root of trust: a block hash that the user obtained from a source they trust. */
import { bytesFromHex } from "#base";
import { createHeight, type Height } from "#types";

export interface Trust {
  readonly height: Height;
  readonly hash: Uint8Array;
}

/** Parses `HEIGHT:HASH`. Returns undefined for anything else. */
export function trustFromText(text: string): Trust | undefined {
  const [, height, hash] = /^([1-9]\d{0,17}):(?:0x)?([\da-f]{64})$/i.exec(text.trim()) ?? [];
  if (height === undefined || hash === undefined) return undefined;
  return { height: createHeight(BigInt(height)), hash: bytesFromHex(hash) };
}

/** Parses a positive Go duration such as `168h` or `168h0m0s` into nanoseconds. */
export function trustingPeriodFromText(text: string): bigint | undefined {
  const found = /^(?:(\d{1,6})h)?(?:(\d{1,8})m)?(?:(\d{1,9})s)?$/.exec(text);
  const [, hours = "0", minutes = "0", seconds = "0"] = found ?? [];
  const total = (BigInt(hours) * 60n + BigInt(minutes)) * 60n + BigInt(seconds);
  return total === 0n ? undefined : total * 1_000_000_000n;
}

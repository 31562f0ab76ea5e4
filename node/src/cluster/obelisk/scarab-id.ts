/**
 * How the 64 bits of an id are used, from the highest:
 *
 * - 1: always zero, so that whoever reads signed numbers sees the same one;
 * - 8: the epoch, which is raised when a backup is restored;
 * - 41: milliseconds since the beginning of 2024, which last until 2093;
 * - 14: the place within the millisecond.
 *
 * Ids only go up. Where the clock stands behind the last one, or more are wanted than a millisecond
 * has, they run ahead of the clock.
 */
const placeBits = 14n;
const timeBits = 41n;
const epochShift = placeBits + timeBits;
const idEnd = 1n << 63n;
/** 2024-01-01T00:00:00Z. */
const beginningMs = 1_704_067_200_000n;

export const epochMax: number = epochOf(idEnd - 1n);
/** So many may be asked for at once. */
export const idCountMax: number = 2 ** 20;
/** Of 2^14 numbers for each. */
export const idsOfMs = (ms: number): bigint => BigInt(ms) << placeBits;

/** From the first one up to `end`, which is not in it. */
export interface IdRange {
  readonly first: bigint;
  readonly end: bigint;
}

/** The lowest id that is neither below the floor nor older than a time that makes sense. */
export function firstIdAt(floor: bigint, nowMs: bigint): bigint {
  const time = nowMs - beginningMs;
  if (time < 0n || time >> timeBits > 0n) return floor;
  const id = ((floor >> epochShift) << epochShift) + (time << placeBits);
  return id > floor ? id : floor;
}

/** The first id of the next epoch. */
export function nextEpoch(floor: bigint): bigint {
  return ((floor >> epochShift) + 1n) << epochShift;
}

export function epochOf(id: bigint): number {
  return Number(id >> epochShift);
}

/** Beyond the last epoch it is the end of all ids: none can be reserved from there. */
export function firstIdOfEpoch(epoch: number): bigint {
  return epoch > epochMax ? idEnd : BigInt(epoch) << epochShift;
}

/** All below the floor were reserved before. Nothing once all numbers are. */
export function reserve(
  floor: bigint,
  { nowMs, count }: { readonly nowMs: bigint; readonly count: bigint },
): IdRange | undefined {
  const first = firstIdAt(floor, nowMs);
  const end = first + count;
  return end > idEnd ? undefined : { first, end };
}

/**
 * Hybrid logical clock (Kulkarni et al., 2014) in one safe integer: milliseconds since the Unix
 * epoch, then a logical counter of ten bits that overflows into them.
 */
const ticksPerMs = 1024;

/** In the year 2109. */
export const timeMax: number = 2 ** 52;

/** The time of a new event: after all that the clock has seen, and not before the wall clock. */
export function tick(clock: number, wallMs: number): number {
  return Math.max(clock + 1, wallMs * ticksPerMs);
}

export function msFromTime(time: number): number {
  return Math.floor(time / ticksPerMs);
}

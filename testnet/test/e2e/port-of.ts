/**
 * Up to three test files run at the same time, each in a process of its own, and their networks cannot
 * share a port. What a file listens on moves with its process.
 */
const processes = 3;
const distance = 6_000;

export function portOf(base: number): number {
  const worker = Number(process.env["MOCHA_WORKER_ID"] ?? 0) % processes;
  return base - worker * distance;
}

import type { Curve } from "ffjavascript";
import { ThreadPool } from "../thread-pool.ts";
import { buildCurve } from "./build-curve.ts";

/** The curve once in this thread, and once in each of a pool. */
export async function startCurveThreads(
  threads: number,
): Promise<{ readonly curve: Curve; readonly pool: ThreadPool }> {
  const { curve, program } = await buildCurve();
  return { curve, pool: new ThreadPool(threads, program) };
}

import { createRpc } from "@pyralog/sdk/client";
import type { Figure } from "../measure.ts";
import { fetchHeight } from "../network/blocks.ts";
import type { LoadedNode } from "../network/load.ts";
import { cpuMicrosOf } from "../network/usage.ts";

export interface Comparison {
  readonly report: (figure: Figure) => void;
  /** The path of the CometBFT binary. */
  readonly program: string;
  /** The fraction of the full workload to run. */
  readonly scale: number;
}

interface Pair {
  readonly figure: string;
  readonly unit: string;
  readonly ours: number;
  readonly theirs: number;
  /** The goals for Pyralog's figure and for the ratio. */
  readonly goal?: string;
  readonly ratioGoal?: string;
}

export function reportPair(report: Comparison["report"], pair: Pair): void {
  const { figure, unit, ours, theirs } = pair;
  report({ figure, value: ours, unit, ...goalOf(pair.goal) });
  report({ figure: `${figure}: CometBFT`, value: theirs, unit });
  const ratio = { figure: `${figure} ÷ CometBFT`, value: ours / theirs, unit: "×" };
  report({ ...ratio, ...goalOf(pair.ratioGoal) });
}

function goalOf(goal: string | undefined): Pick<Figure, "compared"> {
  return goal === undefined ? {} : { compared: `goal ${goal}` };
}

export interface Progress {
  readonly height: number;
  readonly cpuMicros: number;
}

export async function progressOf({ rpc, pid }: LoadedNode): Promise<Progress> {
  return { height: await fetchHeight(createRpc(rpc)), cpuMicros: cpuMicrosOf(pid) };
}

export function cpuMsPerBlock(from: Progress, to: Progress): number {
  return (to.cpuMicros - from.cpuMicros) / 1000 / (to.height - from.height);
}

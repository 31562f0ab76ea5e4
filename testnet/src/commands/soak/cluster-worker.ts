/** One process of the cluster's soak: gets seeds, gives back what became of each. */
import { describeClusterFailure, drawClusterOptions, runClusterSeed } from "#simulator";
import type { ClusterReport } from "./cluster.ts";

// The guard, which only waits for the parent's end, lets a process go that has nothing else to do.
process.channel?.ref();
process.on("message", ({ seed }: { readonly seed: number }) => {
  void runClusterSeed(drawClusterOptions(seed)).then((result) => {
    const { requests, answers, revisions, watched, faults, violation } = result;
    const splits = Math.max(0, result.partitions - 1);
    const failure = violation === undefined ? "" : describeClusterFailure(result);
    const told = { requests, answers, revisions, watched, splits };
    const counts = { ...told, ...Object.fromEntries(faults) };
    return process.send?.({ seed, failure, counts } satisfies ClusterReport);
  });
});

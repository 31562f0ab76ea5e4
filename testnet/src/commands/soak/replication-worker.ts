/** One process of the replication soak: gets seeds, gives back what became of each. */
import { drawReplicationOptions, runReplicationSeed } from "#simulator";
import type { ClusterReport } from "./cluster.ts";

// The guard, which only waits for the parent's end, lets a process go that has nothing else to do.
process.channel?.ref();
process.on("message", ({ seed }: { readonly seed: number }) => {
  void runReplicationSeed(drawReplicationOptions(seed)).then(({ counts, violation }) => {
    const replay = `npm run soak -- replication --seed ${seed}`;
    const failure = violation === undefined ? "" : `${violation.message} (${replay})`;
    return process.send?.({ seed, failure, counts } satisfies ClusterReport);
  });
});

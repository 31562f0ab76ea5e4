import { drawBankOptions, runBankSeed } from "#simulator";
import type { ClusterReport } from "./cluster.ts";

// `guard.js` unrefs the IPC channel, which would let an idle worker exit.
process.channel?.ref();
process.on("message", ({ seed }: { readonly seed: number }) => {
  void runBankSeed(drawBankOptions(seed)).then(({ counts, violation }) => {
    const replay = `npm run soak -- shards --seed ${seed}`;
    const failure = violation === undefined ? "" : `${violation.message} (${replay})`;
    return process.send?.({ seed, failure, counts } satisfies ClusterReport);
  });
});

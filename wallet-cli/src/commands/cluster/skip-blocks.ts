/** `pyralog cluster skip-blocks`: resumes a cluster whose missed blocks have been pruned. */
import { grantMethods, onNode, type DataPlace } from "@pyralog/sdk/data";
import type { Context } from "../context.ts";
import { isDryRun } from "../data/on-node.ts";

const meaning =
  "What the cluster promised in transactions across clusters since its data was saved, and has " +
  "forgotten, will be missing here while other clusters have their side of it.";

export async function skipBlocks(context: Context, place: DataPlace): Promise<void> {
  if (isDryRun(context, "skip the blocks that are gone")) return;
  await context.prompter.confirm(`${meaning} Go on without the blocks that are gone?`);
  await onNode(context, { place, work: (node) => node.call(grantMethods.skipBlocks, {}) });
  context.output.answer({
    json: { skips: true },
    text: "the cluster goes on with the next block, without those that are gone",
  });
}

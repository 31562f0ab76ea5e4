import { sayingStages, usage, type See } from "@pyralog/sdk/context";
import type { Context } from "../context.ts";

const silenceMaxMs = 20_000;

/** Also prints a periodic sign of life during stages that report no progress. */
export async function withProgress<Value>(
  context: Context,
  work: (see: See) => Promise<Value>,
): Promise<Value> {
  if (context.options.dryRun === true) throw usage("this command has no dry run; omit --dry-run");
  const startMs = Date.now();
  const timer = setInterval(() => {
    context.output.say(`Still working, ${Math.round((Date.now() - startMs) / 1000)} s so far`);
  }, silenceMaxMs);
  try {
    return await work(sayingStages(context));
  } finally {
    clearInterval(timer);
  }
}

import type { Context } from "../context.ts";

/** Under `--dry-run`, prints the change that the command would make, and returns true. */
export function isDryRun({ options, output }: Context, change: string): boolean {
  if (options.dryRun !== true) return false;
  output.answer({ json: { dryRun: true }, text: `would ${change}; nothing was sent (--dry-run)` });
  return true;
}

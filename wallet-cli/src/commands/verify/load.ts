/** Verification imports the modules' code, so it is loaded on demand. */
import type { Context } from "../context.ts";

/** The same context, unless an option of `--verify` is given. */
export async function verifyIfAsked(context: Context, command: string): Promise<Context> {
  const { verify, trust, trustPeriod, witness } = context.options;
  if ([verify, trust, trustPeriod, witness].every((option) => option === undefined)) return context;
  return (await import("./verified-context.ts")).verifiedContext(context, command);
}

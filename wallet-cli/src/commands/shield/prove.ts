/** One proof, with its stages shown. */
import { join } from "node:path";
import type { JoinSplit, shieldedWires } from "@pyralog/circuits/notes";
import { CommandError } from "../command-error.ts";
import type { Context } from "../context.ts";
import type { ProvingStep } from "./prover.ts";

/** @throws CommandError `PROOF_FAILED`; nothing was sent then. */
export async function proveSplit(
  context: Context,
  { split, pool }: { readonly split: JoinSplit; readonly pool: shieldedWires.Pool },
): Promise<Uint8Array> {
  const { verificationKey } = pool;
  const folder = join(context.cacheDirectory, "proving-keys");
  const prover = await context.prover();
  try {
    return await prover.prove(split, { folder, verificationKey, progress: sayingStages(context) });
  } catch (cause) {
    if (!(cause instanceof Error)) throw cause;
    const message = `nothing was sent, because there is no proof. ${cause.message}`;
    throw new CommandError({ code: "PROOF_FAILED", message, cause });
  }
}

/** Each stage once, and its tenths where it takes long. */
function sayingStages({ output }: Context): (step: ProvingStep) => void {
  let said = "";
  return ({ stage, done }) => {
    const tenths = Math.floor(done * 10);
    const line = tenths === 0 ? `${stage} …` : `${stage}: ${tenths * 10} %`;
    if (line !== said) output.say(line);
    said = line;
  };
}

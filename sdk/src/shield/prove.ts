import type { JoinSplit, shieldedWires } from "@pyralog/circuits/notes";
import { CommandError, sayingStages, type CallContext, type KeyReference } from "#context";
import { loadProver } from "./load-prover.ts";

/** @throws CommandError `PROOF_FAILED`; nothing was sent then. */
export async function proveSplit(
  context: CallContext,
  { split, pool }: { readonly split: JoinSplit; readonly pool: shieldedWires.Pool },
): Promise<Uint8Array> {
  const { verificationKey } = pool;
  const folder = `${context.cacheDirectory}/proving-keys`;
  const key = await provingKeyOf(context, pool);
  const prover = context.prover ?? (await loadProver());
  try {
    const progress = sayingStages(context);
    const { provingFiles } = context.options;
    const options = { folder, verificationKey, key, provingFiles, progress };
    const proof = await prover.prove(split, options);
    context.output.progress?.({ stage: "Sending", done: 0 });
    return proof;
  } catch (cause) {
    if (!(cause instanceof Error)) throw cause;
    const message = `nothing was sent, because there is no proof. ${cause.message}`;
    throw new CommandError({ code: "PROOF_FAILED", message, cause });
  }
}

/** Returns undefined before the upgrade `rollup`: the manifest names the proving key then. */
export async function provingKeyOf(
  context: CallContext,
  pool: shieldedWires.Pool,
): Promise<KeyReference | undefined> {
  const { provingKeyHash: hash, provingKeyUrl: url, developmentKey: isDevelopment } = pool;
  if (hash === "") return undefined;
  if (isDevelopment && !(await context.chain()).dev) {
    const message =
      "nothing was sent: the pool has a development key, under which anybody can forge proofs, " +
      "and this is no development chain";
    throw new CommandError({ code: "PROOF_FAILED", message });
  }
  // Only the user may name a file on this machine.
  const locations = [context.options.provingKey ?? [], /^https?:\/\//.test(url) ? url : []].flat();
  return { hash, locations, isDevelopment };
}

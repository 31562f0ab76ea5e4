/** The chain data that both prover and verifier of a state-transition proof need. */
import { domainOf, systemOf, type TransitionClaim } from "@pyralog/circuits/accounts";
import { queryRollup } from "@pyralog/circuits/rollup-reader";
import type { Rollup } from "@pyralog/circuits/rollup-wires";
import { CommandError, usage } from "@pyralog/sdk/context";
import type { Context } from "../../context.ts";
import { queryOf } from "@pyralog/sdk/rollup";
import type { Transition } from "./transition-file.ts";

/** @throws CommandError `ROLLUP_UNKNOWN`, `USAGE` */
export async function fetchStarkRollup(context: Context, rollupId: bigint): Promise<Rollup> {
  const { rollup } = await queryRollup(queryOf(context), { name: "Rollup", request: { rollupId } });
  if (rollup === undefined) {
    const message = `this chain has no rollup ${rollupId}`;
    throw new CommandError({ code: "ROLLUP_UNKNOWN", message });
  }
  if (systemOf(rollup) === "stark") return rollup;
  throw usage(`rollup ${rollupId} uses Groth16; only a STARK rollup has state-transition proofs`);
}

export function claimOf(transition: Omit<Transition, "proof">): TransitionClaim {
  const { chainId, rollup, firstBatch, lastBatch, oldRoot, newRoot, data } = transition;
  const domain = domainOf({ chainId, rollupId: BigInt(rollup) });
  const batches = BigInt(lastBatch - firstBatch + 1);
  return { domain, oldRoot, newRoot, data, number: BigInt(firstBatch), batches };
}

/** The chain's record of a data commitment. */
import { bytesFromField, isFieldElement } from "@pyralog/circuits/notes";
import { queryWires } from "@pyralog/circuits/rollup-wires";
import { ClientError, queryApp } from "#client";
import type { CallContext } from "#context";
import type { Claim } from "./claim.ts";

export interface Published {
  readonly height: number;
  /** The block's time, as ISO 8601. */
  readonly time: string;
  readonly batch: number;
}

/** Returns undefined if that owner has not committed to that root in that rollup. */
export async function fetchPublished(
  { rpc }: CallContext,
  { rollupId, owner, root }: Claim,
): Promise<Published | undefined> {
  if (!isFieldElement(root)) return undefined;
  const path = "/pyralog.rollup.v1.Query/Commitment";
  const request = { rollupId, owner, dataRoot: bytesFromField(root) };
  const { commitment } = await queryApp(rpc, {
    path,
    method: queryWires.Commitment,
    request,
  }).catch((error: unknown) => {
    const isUnknown =
      error instanceof ClientError && /no rollup|unknown query/i.test(error.message);
    if (isUnknown) return { commitment: undefined };
    throw error;
  });
  if (commitment === undefined) return undefined;
  const time = new Date(Number(commitment.time / 1_000_000n)).toISOString();
  return { height: Number(commitment.height), time, batch: Number(commitment.batch) };
}

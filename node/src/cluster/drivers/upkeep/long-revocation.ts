/** A lease with very many keys is revoked by several entries, so that other writes pass between. */
import { ok, refused } from "@pyralog/chain/base";
import type { ClusterBackend } from "#cluster/machine";
import { asClusterError } from "../as-cluster-error.ts";
import type { Answer } from "../proposals.ts";

export function hasMoreKeys(answer: Answer): boolean {
  return (
    answer.kind === "ok" && answer.value.kind === "leaseRevoke" && answer.value.hasMore === true
  );
}

/** The leader goes on with the revocation, and answers a renewal only once it is complete. */
export async function untilRevoked(member: ClusterBackend, id: bigint): Promise<Answer> {
  try {
    await member.keepAlive(id);
    await member.readBarrier();
  } catch (error) {
    return refused(asClusterError(error));
  }
  const { revision } = member.machine;
  return ok({ kind: "leaseRevoke", response: { header: undefined }, revision });
}

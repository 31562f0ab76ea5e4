import { ClusterError } from "#cluster/mvcc";

/** What a client is told of a failure. @throws whatever is a mistake of ours */
export function asClusterError(error: unknown): ClusterError {
  if (error instanceof ClusterError) return error;
  throw error;
}

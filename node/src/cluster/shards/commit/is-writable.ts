import type { ShardHost } from "../shard-part.ts";

/**
 * Whether a committed part still writes the key at its revision. Locks do not stop a forced
 * promotion in another cluster, and what the new home has written since supersedes the part.
 */
export function isWritable(
  { keyspace: { versions }, replicas }: ShardHost,
  { key, revision }: { readonly key: string; readonly revision: number },
): boolean {
  if (replicas.routes.holderOf(key)?.isServing === false) return false;
  return revision > versions.revision || (versions.history(key)?.newest?.main ?? 0) <= revision;
}

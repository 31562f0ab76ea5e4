import type { Caller } from "#api/grpc";
import type { ClusterHandler } from "./cluster-handler.ts";

type Request = Parameters<ClusterHandler["readRemote"]>[0];

/**
 * While the disk is slow, waits for what the reads need first without blocking the event loop.
 * Their routes and permissions may change meanwhile, so the caller must check those afterwards.
 */
export function prefetchReads(
  handler: ClusterHandler,
  { requests, caller }: { readonly requests: readonly Request[]; readonly caller: Caller },
): Promise<void> | undefined {
  const { reads } = handler.backend.machine;
  if (!reads.isPrefetchDue) return undefined;
  const own = requests.filter((request) => handler.replicator?.isRemote(request) !== true);
  // A caller without permission must neither load the disk nor time it.
  for (const request of own) handler.assertAllowed(request, caller);
  return awaitAll(reads.prefetch(own));
}

async function awaitAll(steps: Iterable<Promise<void> | undefined>): Promise<void> {
  for (const step of steps) await step;
}

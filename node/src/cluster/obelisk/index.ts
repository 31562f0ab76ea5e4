/**
 * Numbers that a cluster gives out once: ids, sessions and timestamps. Pure: the cluster's log says
 * which numbers are reserved, and the leader hands them out of memory.
 */
export { IdAllocator, type IdEffect } from "./id-allocator.ts";
export {
  epochMax,
  epochOf,
  firstIdAt,
  firstIdOfEpoch,
  idCountMax,
  nextEpoch,
  reserve,
  type IdRange,
} from "./scarab-id.ts";

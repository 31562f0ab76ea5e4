/** A member's disk stores: the log of its Raft groups, and the table of their state. */
export { GroupTable, type Staged } from "./group-table.ts";
export { prefetchLimits } from "./prefetched.ts";
export { RaftLog } from "./raft-log.ts";

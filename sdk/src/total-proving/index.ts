/** Commits to a field of a cluster's records, proves its total, and merges proofs. Node only. */
export { commitMessageOf, takeSnapshot, type TotalRequest } from "./commit.ts";
export { mergeFiles } from "./merge.ts";
export { proveSnapshot, type Part, type Proved } from "./prove.ts";
export { findUnfinished, markUnfinished, readSnapshot, type Snapshot } from "./snapshot.ts";

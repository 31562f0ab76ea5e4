/**
 * A cluster's side of storage deals. The wallet puts replicas and hash-chain seeds into the
 * cluster; its nodes serve the replicas, reveal the owner's links and prove what they store.
 */
export { Auditor } from "./auditor.ts";
export { readDealPart, type DealPart, type ReadKey, type Stored } from "./read-part.ts";

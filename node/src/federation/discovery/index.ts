/**
 * How clusters find each other: seed nodes, signed and expiring records that spread by gossip, a
 * distributed hash table, and a bounded address book. Streams between clusters are built on it.
 */
export { ClusterLinks, noClusterLinks } from "./cluster-links.ts";
export { Directory } from "./directory.ts";
export { Discovery } from "./discovery.ts";
export { discoveryLimits } from "./machine/limits.ts";
export {
  clusterIdFromKey,
  endorseNode,
  verifyRecord,
  type Endorsement,
  type Profile,
} from "./machine/record.ts";
export { loadBook } from "./saved-book.ts";

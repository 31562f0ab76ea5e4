/**
 * Key ranges with a Raft group each, and which of them a request touches. Pure.
 */
export {
  Partitions,
  partitionsMax,
  partitionTableWire,
  type Partition,
  type PartitionGroup,
} from "./partitions.ts";

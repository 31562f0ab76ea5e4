/**
 * The sizes at which a member writes in bulk. Members apply the same entries, so with equal sizes
 * they would all write at the same moment, and no quorum could sync its log quickly.
 */
import { clusterLimits } from "#cluster/drivers";
import { memberIdOf } from "#cluster/machine";

export interface WriteSizes {
  readonly checkpointBytes: number;
  /** RocksDB's write buffer. */
  readonly bufferBytes: number;
}

/** Ingest holds two such buffers. Smaller ones make RocksDB merge its files more often. */
const bufferBytesMax = 32 * 1024 * 1024;
/** Each of a cycle of members has sizes that are smaller by one more step. */
const stagger = { cycle: 3, step: 0.11 };

/** `peers` are the configured members, which need not include `self`. */
export function writeSizesOf(self: string, peers: readonly string[]): WriteSizes {
  const rank = peers.includes(self) ? peers.toSorted().indexOf(self) : memberIdOf(self);
  const share = 1 - stagger.step * (rank % stagger.cycle);
  return {
    checkpointBytes: Math.round(clusterLimits.checkpointBytes * share),
    bufferBytes: Math.round(bufferBytesMax * share),
  };
}

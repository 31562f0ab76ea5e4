import type { etcd } from "@pyralog/chain/codec";
import type { Clock, Disk, Entropy, Log, Table, Timers, Wire } from "#ports";
import type { CheckpointLimits } from "./checkpoints.ts";
import type { HomeDisk } from "./membership/membership-file.ts";
import type { SpaceLimits } from "./upkeep/space-watch.ts";

export interface MemberOptions extends SpaceLimits {
  readonly id: number;
  /** A new cluster's initial members; empty when joining. Used only on the first start. */
  readonly founders: readonly etcd.Member[];
  /** The node key's secret, by which a founder recognises members of a cluster it has forgotten. */
  readonly nodeSecret?: Uint8Array | undefined;
  readonly disk: Disk;
  /** The node's home, which outlives `disk` and `table`. Absent when replaying a log's copy. */
  readonly home?: HomeDisk | undefined;
  /**
   * Treats the whole log as committed. Only for a copy without a network: a write is acknowledged
   * before the members record that it is committed, so a backup would otherwise lack it.
   */
  readonly commitsTail?: boolean | undefined;
  readonly table: Table;
  readonly wire: Wire;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly entropy: Entropy;
  readonly log: Log;
  /** Memory for index pages and value blocks. */
  readonly cacheBytes?: number | undefined;
  readonly checkpoints?: Partial<CheckpointLimits>;
  /** The version and commit that the member list shows. */
  readonly release?: string;
  /** For simulations of an older release: the feature level that the member announces. */
  readonly releaseLevel?: number | undefined;
  /** Called with a fatal error; the write in progress may or may not be durable. */
  readonly failed: (error: unknown) => void;
}

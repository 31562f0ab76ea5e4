import type { Logger } from "./logger.ts";
import { raftError } from "./raft-error.ts";
import type { LogStorage } from "./storage.ts";
import { isLocalTarget, none } from "./types.ts";

/** How one node of a group behaves. Sizes are in bytes, and without one there is no limit. */
export interface Config {
  /** Never 0, and never used again for another node. */
  readonly id: number;
  readonly storage: LogStorage;
  /** Gives a whole number in `[0, bound)`: elections that start apart are elections won. */
  readonly random: (bound: number) => number;
  /** Ticks without a leader until an election; each time up to twice as many. */
  readonly electionTick: number;
  readonly heartbeatTick: number;
  /** After a restart, the last index whose changes the user's state has. */
  readonly applied?: number;
  /** Storage is written by messages of its own, and `advance` is not called. */
  readonly asyncStorageWrites?: boolean;
  readonly maxSizePerMessage?: number;
  /** Of entries handed out and not applied yet; by default as `maxSizePerMessage`. */
  readonly maxCommittedSizePerReady?: number;
  /** Of proposals not committed yet. Beyond it they are dropped. */
  readonly maxUncommittedSize?: number;
  /** Appends on their way to one follower. */
  readonly maxInflightMessages: number;
  readonly maxInflightBytes?: number;
  /** A leader that has not heard from a quorum for an election timeout steps down. */
  readonly checkQuorum?: boolean;
  /** Ask whether an election could be won before disturbing anybody with a new term. */
  readonly preVote?: boolean;
  /** `leaseBased` trusts the clocks and needs `checkQuorum`; `safe` asks a quorum. */
  readonly readOnly?: "safe" | "leaseBased";
  readonly disableProposalForwarding?: boolean;
  /** Leave it to the user that changes of the membership come one after the other. */
  readonly disableConfChangeValidation?: boolean;
  /** A leader that is removed or demoted becomes a follower at once. */
  readonly stepDownOnRemoval?: boolean;
  readonly logger?: Logger;
}

/** @throws RaftError `CONFIG_INVALID` */
export function assertValid(config: Config): void {
  const { id, heartbeatTick, electionTick, maxInflightMessages, maxInflightBytes } = config;
  if (id === none) refuse("cannot use none as id");
  if (isLocalTarget(id)) refuse("cannot use local target as id");
  if (heartbeatTick <= 0) refuse("heartbeat tick must be greater than 0");
  if (electionTick <= heartbeatTick) refuse("election tick must be greater than heartbeat tick");
  if (maxInflightMessages <= 0) refuse("max inflight messages must be greater than 0");
  if ((maxInflightBytes ?? Infinity) < (config.maxSizePerMessage ?? 0)) {
    refuse("max inflight bytes must be >= max message size");
  }
  if (config.readOnly === "leaseBased" && config.checkQuorum !== true) {
    refuse("checkQuorum must be enabled when readOnly is leaseBased");
  }
}

function refuse(message: string): never {
  throw raftError("CONFIG_INVALID", message);
}

/** The log entries and the transaction parts of leases that several shards have. */
import {
  bool,
  embedded,
  int64,
  message,
  repeated,
  safeUint64,
  string,
  strings,
  type MessageValue,
} from "@pyralog/chain/codec";

export const leaseRecordWire = message("pyralog.shards.LeaseRecord", {
  id: int64(1),
  ttl: safeUint64(2),
  /** The id of the shard that times it. */
  home: string(3),
  /** Tells apart leases, or copies, that had the same id on the shard that made this record. */
  grantedAt: safeUint64(4),
  /** From its home: the shards that have a copy. */
  guests: strings(5),
});
export type LeaseRecord = MessageValue<typeof leaseRecordWire>;

export const leaseRecordsWire = message("pyralog.shards.LeaseRecords", {
  leases: repeated(1, leaseRecordWire),
});

/** The same on both shards. The home decides. */
export const attachPartWire = message("pyralog.shards.AttachPart", {
  home: string(1),
  guest: string(2),
  leases: repeated(3, leaseRecordWire),
  /** The guest's copies name a shard that is no longer in the map, and the root takes them over. */
  isAdoption: bool(4),
});
export type AttachBody = MessageValue<typeof attachPartWire>;

/** The same on all shards. The home decides. */
export const revokePartWire = message("pyralog.shards.RevokePart", {
  /** As its home has it. */
  lease: embedded(1, leaseRecordWire),
  /** Who must have permission for the lease's keys; empty if nobody need. */
  user: string(2),
});

/** The same on all shards that answer. The home decides. */
export const grantPartWire = message("pyralog.shards.GrantPart", {
  home: string(1),
  id: int64(2),
  ttl: int64(3),
});
export type GrantBody = MessageValue<typeof grantPartWire>;

export const revokeVoteWire = message("pyralog.shards.RevokeVote", {
  mapVersion: safeUint64(1),
  /** The lease's keys in each of the shard's ranges. */
  runs: repeated(2, message("pyralog.shards.KeyRun", { first: string(1), count: safeUint64(2) })),
});

export const leaseCommandWire = message("pyralog.shards.LeaseCommand", {
  /** Copies of leases that their home no longer has; they are revoked here alone. */
  dropped: repeated(1, leaseRecordWire),
  /** On the root: copies whose home has left the map, and which it now times. */
  adopted: repeated(2, leaseRecordWire),
});
export type LeaseCommand = MessageValue<typeof leaseCommandWire>;

/** The calls that read a shard's table for a snapshot of all shards. */
import {
  bool,
  byteStrings,
  int64,
  message,
  repeated,
  safeUint64,
  string,
  type MessageValue,
} from "@pyralog/chain/codec";
import { rangeGapWire } from "#cluster/replicas";

/** With neither a stream nor anything to open, it asks for the shard's revision. */
export const pageRequestWire = message("pyralog.federation.v1.TablePageRequest", {
  /** Chosen by the caller. */
  stream: safeUint64(1),
  /** Page zero opens the stream. The last page may be asked for again. */
  page: safeUint64(2),
  /** The versions up to this revision; zero for the root's other entries. */
  revision: safeUint64(3),
  isClosing: bool(4),
});
export type PageRequest = MessageValue<typeof pageRequestWire>;

export const pageWire = message("pyralog.federation.v1.TablePage", {
  keys: byteStrings(1),
  values: byteStrings(2),
  isLast: bool(3),
  endedLeases: repeated(4, message("pyralog.federation.v1.EndedLease", { id: int64(1) })),
  owned: repeated(
    5,
    message("pyralog.federation.v1.OwnedRange", { from: string(1), to: string(2) }),
  ),
  ownUntil: safeUint64(6),
  revision: safeUint64(7),
  gaps: repeated(8, rangeGapWire),
});
export type Page = MessageValue<typeof pageWire>;

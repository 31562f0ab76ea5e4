/** The calls of the topic `reads`. All may be repeated. */
import {
  bool,
  bytes,
  etcd,
  embedded,
  message,
  optional,
  repeated,
  safeUint64,
  safeUint64s,
  string,
  type MessageValue,
} from "@pyralog/chain/codec";

const openWire = message("pyralog.replication.OpenRead", {
  /** Only their keys count. */
  ranges: repeated(1, etcd.rangeRequestWire),
  floor: safeUint64(2),
  isSerializable: bool(3),
});
export type Open = MessageValue<typeof openWire>;

const pageWire = message("pyralog.replication.ReadPage", {
  /** Its revision is positive, unless `open` comes with it. */
  range: embedded(1, etcd.rangeRequestWire),
  skip: safeUint64(2),
  isCounted: bool(3),
});
export type PageCall = MessageValue<typeof pageWire>;

const pollWire = message("pyralog.replication.PollFeed", {
  id: safeUint64(1),
  /** Its start revision is the first that the caller lacks. */
  watch: embedded(2, etcd.watchCreateRequestWire),
  /** Events of that revision that the caller has. */
  skip: safeUint64(3),
  /** The answer comes as soon as this revision is passed, even without events. */
  until: safeUint64(4),
});
export type Poll = MessageValue<typeof pollWire>;

export const readCallWire = message("pyralog.replication.ReadCall", {
  /** Chooses a revision. With `page`, reads there at once. */
  open: optional(1, openWire),
  page: optional(2, pageWire),
  compare: optional(3, etcd.compareWire),
  /** For `compare` and `compact`. */
  revision: safeUint64(4),
  compact: bool(5),
  poll: optional(6, pollWire),
  /** Raises the `until` of a poll in flight; zero ends its feed. */
  hurry: optional(
    7,
    message("pyralog.replication.HurryFeed", { id: safeUint64(1), until: safeUint64(2) }),
  ),
  /** Answered with `more` until the compacted versions are removed. */
  clean: bool(8),
});
export type ReadCall = MessageValue<typeof readCallWire>;

export const readReplyWire = message("pyralog.replication.ReadReply", {
  /** The chosen revision; for a poll, the last whose events are complete. */
  revision: safeUint64(1),
  ownUntil: safeUint64(2),
  /** As `RangePage`. */
  records: bytes(3),
  length: safeUint64(4),
  lastKey: bytes(5),
  isCut: bool(6),
  more: bool(7),
  count: safeUint64(8),
  holds: bool(9),
  events: repeated(10, etcd.eventWire),
  subs: safeUint64s(11),
  /** Ends a feed. */
  compactRevision: safeUint64(12),
  reason: string(13),
});
export type ReadReply = MessageValue<typeof readReplyWire>;

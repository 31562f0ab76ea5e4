/** The package pyralog.anchors.v1: the heads of clusters' history logs. */
import {
  bytes,
  byteStrings,
  embedded,
  int64,
  message,
  optional,
  pageRequestWire,
  pageResponseWire,
  repeated,
  safeUint64,
  string,
  type MessageValue,
} from "#codec";

const name = (type: string): string => `pyralog.anchors.v1.${type}`;

/** A head of a log, and the block that accepted it. */
export const anchorWire = message(name("Anchor"), {
  /** Counts the log's anchors from 1. */
  number: safeUint64(1),
  size: safeUint64(2),
  root: bytes(3),
  /** An export to a new chain keeps the old chain's id and heights. */
  chainId: string(4),
  height: safeUint64(5),
  /** Unix seconds. */
  time: int64(6),
});
export type Anchor = MessageValue<typeof anchorWire>;

export const breakWire = message(name("Break"), {
  /** The first head after the break. */
  anchor: embedded(1, anchorWire),
  /** The size of the head that it replaced. */
  sizeBefore: safeUint64(2),
  /** Both heads are proved to begin with this many same entries. */
  sizeKept: safeUint64(3),
  reason: string(4),
});
export type Break = MessageValue<typeof breakWire>;

export const anchoredLogWire = message(name("AnchoredLog"), {
  /** The cluster's operator. */
  cluster: string(1),
  id: bytes(2),
  last: embedded(3, anchorWire),
  breaks: safeUint64(4),
});
export type AnchoredLog = MessageValue<typeof anchoredLogWire>;

export const provedHeadWire = message(name("ProvedHead"), {
  id: bytes(1),
  size: safeUint64(2),
  root: bytes(3),
  /** RFC 9162's consistency proof; empty for a log's first head. */
  path: byteStrings(4),
});
export type ProvedHead = MessageValue<typeof provedHeadWire>;

export const anchorMessageWire = message(name("MsgAnchor"), {
  /** The cluster's agent, or its operator's account. */
  sender: string(1),
  cluster: string(2),
  /** Each is proved from its log's last anchor. */
  heads: repeated(3, provedHeadWire),
});

export const breakMessageWire = message(name("MsgBreak"), {
  /** The cluster's operator, who signs. */
  cluster: string(1),
  /** Proved from the anchor `kept`. */
  head: embedded(2, provedHeadWire),
  /** The number of the latest anchor that the log still extends; zero for none. */
  kept: safeUint64(3),
  /** The number of the log's last anchor, so that a break is never declared twice. */
  last: safeUint64(4),
  reason: string(5),
});

export const queryWires = {
  Log: {
    request: message(name("QueryLogRequest"), { cluster: string(1), id: bytes(2) }),
    response: message(name("QueryLogResponse"), {
      log: embedded(1, anchoredLogWire),
      /** All of them, oldest first. */
      breaks: repeated(2, breakWire),
    }),
  },
  /** All logs of a cluster. */
  Logs: {
    request: message(name("QueryLogsRequest"), { cluster: string(1) }),
    response: message(name("QueryLogsResponse"), { logs: repeated(1, anchoredLogWire) }),
  },
  /** Ids are public, so any cluster can anchor a log with the id of another's. */
  LogsById: {
    request: message(name("QueryLogsByIdRequest"), {
      id: bytes(1),
      pagination: optional(2, pageRequestWire),
    }),
    response: message(name("QueryLogsByIdResponse"), {
      logs: repeated(1, anchoredLogWire),
      pagination: optional(2, pageResponseWire),
    }),
  },
  Anchor: {
    request: message(name("QueryAnchorRequest"), {
      cluster: string(1),
      id: bytes(2),
      number: safeUint64(3),
    }),
    response: message(name("QueryAnchorResponse"), { anchor: embedded(1, anchorWire) }),
  },
} as const;

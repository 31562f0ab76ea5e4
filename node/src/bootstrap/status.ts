/** What a node tells the others on its list about itself. */
import {
  bool,
  embedded,
  message,
  optional,
  repeated,
  safeUint64,
  string,
  strings,
  uint32,
  uint64,
  type MessageValue,
} from "@pyralog/chain/codec";
import { lineageWire } from "#cluster/drivers";

const memberWire = message("pyralog.cluster.v1.BootstrapMember", {
  node: string(1),
  address: string(2),
  isLearner: bool(3),
});
export type Member = MessageValue<typeof memberWire>;

/** The cluster as a running node sees it. */
const viewWire = message("pyralog.cluster.v1.BootstrapView", {
  /** Zero in a node without data. */
  clusterId: uint64(1),
  lineage: embedded(2, lineageWire),
  /** The last applied entry, at which `members` holds. */
  index: safeUint64(3),
  members: repeated(4, memberWire),
  /** It has never had data under its node key, and waits to be added. */
  isJoining: bool(5),
  /** It has lost all or part of its data. */
  isLost: bool(6),
  /** A majority has confirmed one of its reads lately. */
  isServing: bool(7),
  isLeader: bool(8),
  /** Its data port is open. */
  isOpen: bool(9),
  /** A read has met a damaged table. */
  isDamaged: bool(10),
});
export type View = MessageValue<typeof viewWire>;

export const statusWire = message("pyralog.cluster.v1.BootstrapStatus", {
  address: string(1),
  node: string(2),
  /** The members in its bootstrap file. */
  list: strings(3),
  /** It knows of no cluster: its home is new, or it is still joining. */
  isBlank: bool(4),
  /** Absent until its cluster's thread runs. */
  view: optional(5, viewWire),
  /** Its port for the chain's peers. */
  chainPort: uint32(6),
  /** The generation of its sign group when it last started, or now if it is stopped. */
  signGeneration: safeUint64(7),
});
export type Status = MessageValue<typeof statusWire>;

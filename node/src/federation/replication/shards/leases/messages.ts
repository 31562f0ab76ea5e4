import {
  bool,
  int64,
  message,
  optional,
  repeated,
  safeUint64,
  string,
  strings,
  type etcd,
  type MessageValue,
} from "@pyralog/chain/codec";
import { storedRules } from "#cluster/mvcc";
import { leaseRecordWire } from "#cluster/shards";
import type { ShardLinks, ShardMessage } from "../shard-links.ts";

type LeaseAction =
  /** At a lease's home, which otherwise refuses with `LEASE_NOT_FOUND`. */
  | "revoke"
  | "keepAlive"
  | "timeToLive"
  | "checkAll"
  /** At any shard, about its own leases, copies and keys. */
  | "grant"
  | "find"
  | "check"
  | "keys"
  | "list";

const idWire = message("pyralog.shards.LeaseId", { id: int64(1) });

export const leaseCallWire = message("pyralog.shards.LeaseCall", {
  action: string(1),
  id: int64(2),
  /** Who must have permission for the lease's keys; empty if nobody need. */
  user: string(3),
  ttl: int64(4),
  ids: repeated(5, idWire),
  /** Where a page of keys, or of leases, begins. */
  fromKey: string(6),
  afterId: optional(7, idWire),
});
export type LeaseCall = MessageValue<typeof leaseCallWire>;

export const leaseReplyWire = message("pyralog.shards.LeaseReply", {
  revision: safeUint64(1),
  ttl: int64(2),
  leases: repeated(3, leaseRecordWire),
  ids: repeated(4, idWire),
  keys: strings(5),
  more: bool(6),
  mapVersion: safeUint64(7),
});
export type LeaseReply = MessageValue<typeof leaseReplyWire>;

export interface Asked extends Partial<LeaseCall>, Pick<ShardMessage, "endMs"> {
  readonly action: LeaseAction;
}

/** @throws as `ShardLinks.call` */
export async function ask(
  links: ShardLinks,
  asked: Asked & { readonly shard: etcd.Shard },
): Promise<LeaseReply> {
  const body = leaseCallWire.encode({ ...leaseCallWire.empty(), ...asked });
  const isRepeatable = asked.action !== "grant" && asked.action !== "revoke";
  const value = await links.call(asked.shard, { ...asked, topic: "leases", body, isRepeatable });
  const reply = leaseReplyWire.decode(value, storedRules);
  links.parts.clock.observe(reply.revision);
  return reply;
}

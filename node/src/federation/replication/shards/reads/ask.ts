import type { etcd } from "@pyralog/chain/codec";
import { storedRules } from "#cluster/mvcc";
import type { ShardLinks, ShardMessage } from "../shard-links.ts";
import { readCallWire, readReplyWire, type ReadCall, type ReadReply } from "./messages.ts";

export type Asked = Partial<ReadCall> &
  Pick<ShardMessage, "endMs" | "isRepeatable" | "lane"> & { readonly shard: etcd.Shard };

/** @throws ClusterError */
export async function ask(links: ShardLinks, asked: Asked): Promise<ReadReply> {
  const body = readCallWire.encode({ ...readCallWire.empty(), ...asked });
  const message = { isRepeatable: true, ...asked, topic: "reads", body } as const;
  return readReplyWire.decode(await links.call(asked.shard, message), storedRules);
}

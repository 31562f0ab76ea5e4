import { bytesFromText, hexFromBytes } from "@pyralog/chain/base";
import type { etcd } from "@pyralog/chain/codec";
import { sha256 } from "@pyralog/chain/crypto";

const tags = new WeakMap<etcd.Shard, string>();

/** Six hex digits that name a shard in the tokens and lease ids that it issues. Not unique. */
export function tagOf(shard: etcd.Shard): string {
  const tag = tags.get(shard) ?? hexFromBytes(sha256(bytesFromText(shard.id)).subarray(0, 3));
  tags.set(shard, tag);
  return tag;
}

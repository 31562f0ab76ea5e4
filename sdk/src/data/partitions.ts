/** One write cannot touch keys of several partitions, so large writes are cut at their borders. */
import { compareBytes } from "@pyralog/chain/base";
import { ClientError } from "#client";
import { bulkMethods } from "./bulk-methods.ts";
import { hasStatus, type DataNode } from "./grpc.ts";
import { shardMethods } from "./shard-methods.ts";
import { ownersOf } from "./shard-owners.ts";

export function isAcrossPartitions(error: unknown): boolean {
  return error instanceof ClientError && error.message.includes("several partitions");
}

/** The first key of every partition but the first, in order. */
export async function fetchBorders(node: DataNode): Promise<readonly Uint8Array[]> {
  try {
    const { partitions } = await node.call(bulkMethods.partitions, {});
    return partitions
      .map(({ key }) => key)
      .toSorted(compareBytes)
      .slice(1);
  } catch (error) {
    if (error instanceof ClientError && error.message.includes("not capable")) return [];
    throw error;
  }
}

/** Finds a key's shard; always the first where the server has none. */
export async function fetchOwners(node: DataNode): Promise<(key: string) => number> {
  try {
    return ownersOf((await node.call(shardMethods.map, {})).map);
  } catch (error) {
    if (hasStatus(error, "unimplemented")) return () => 0;
    throw error;
  }
}

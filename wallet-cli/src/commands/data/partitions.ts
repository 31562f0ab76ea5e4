/** One write cannot touch keys of several partitions, so large writes are cut at their borders. */
import { compareBytes } from "@pyralog/chain/base";
import { bulkMethods, ClientError, type DataNode } from "#client";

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

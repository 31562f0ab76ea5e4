import { fromBigEndian, hexFromBytes } from "@pyralog/chain/base";

/** The Keccak-256 of `Transfer(address,address,uint256)`. */
const transferTopic = "ddf252ad1be2c89b69c2b068fc378daa952ba7f163c4a11628f55a4df523b3ef";

/** Reads an ERC-20 `Transfer` log. ERC-721's has the same name, and a fourth topic. */
export function tokenTransferIn(log: {
  readonly topics: readonly Uint8Array[];
  readonly data: Uint8Array;
}): { readonly from: Uint8Array; readonly to: Uint8Array; readonly amount: bigint } | undefined {
  const [topic, from, to, fourth] = log.topics;
  if (topic === undefined || from === undefined || to === undefined) return undefined;
  const isTransfer =
    fourth === undefined && log.data.length === 32 && hexFromBytes(topic) === transferTopic;
  if (!isTransfer) return undefined;
  return { from: from.slice(12), to: to.slice(12), amount: fromBigEndian(log.data) };
}

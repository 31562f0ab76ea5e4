import { bigintAt, member, textAt, textOrEmptyAt } from "../json.ts";
import { queryNode } from "../query-node.ts";
import type { Rpc } from "../rpc.ts";

export interface NodeStatus {
  readonly chainId: string;
  readonly moniker: string;
  /** The CometBFT version that the node is compatible with. */
  readonly version: string;
  readonly nodeId: string;
  /** The node's id among cluster members and in discovery; empty if not reported. */
  readonly peerId: string;
  /** Whether genesis marks this as a development chain. */
  readonly dev: boolean;
  readonly height: bigint;
  /** The oldest block that the node has. */
  readonly firstHeight: bigint;
  readonly time: string;
  readonly appHash: string;
  readonly catchingUp: boolean;
  readonly validatorAddress: string;
  readonly validatorPower: bigint;
}

export async function fetchStatus(rpc: Rpc): Promise<NodeStatus> {
  const status = await rpc.call("status");
  const info = member(status, "node_info");
  const sync = member(status, "sync_info");
  const validator = member(status, "validator_info");
  const other = member(info, "other");
  const isCometbft = member(other, "dev") === undefined && member(other, "tx_index") !== undefined;
  const node = isCometbft ? await queryNode(rpc, { method: "info", params: {} }) : { other };
  // CometBFT reports a block before its results and state can be read.
  const latest = member(node, "sync_info") ?? sync;
  const peerId = member(node, "other", "peer_id");
  return {
    chainId: textAt(info, "network"),
    moniker: textAt(info, "moniker"),
    version: textAt(info, "version"),
    nodeId: textAt(info, "id"),
    peerId: typeof peerId === "string" ? peerId : "",
    dev: member(node, "other", "dev") === "true",
    height: bigintAt(latest, "latest_block_height"),
    firstHeight: BigInt(textOrEmptyAt(sync, "earliest_block_height")),
    time: textAt(latest, "latest_block_time"),
    appHash: textAt(latest, "latest_app_hash"),
    catchingUp: member(sync, "catching_up") === true,
    validatorAddress: textAt(validator, "address"),
    validatorPower: bigintAt(validator, "voting_power"),
  };
}

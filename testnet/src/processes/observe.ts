/** Observes a running network through its nodes' RPC, never through their files. */
import {
  createRpc,
  fetchBlocks,
  fetchPeerCount,
  fetchStatus,
  type BlockSummary,
} from "@pyralog/sdk/client";

export interface Asked {
  readonly name: string;
  readonly rpc: string;
}

export interface NodeView {
  readonly name: string;
  /** Undefined while the node does not respond. */
  readonly height: bigint | undefined;
  readonly catchingUp: boolean;
  readonly peers: number;
  readonly validatorAddress: string;
  readonly power: bigint;
}

const timeoutDefaultMs = 1000;
const blocksSeen = 20n;

export async function observeNodes(
  nodes: readonly Asked[],
  { timeoutMs = timeoutDefaultMs }: { readonly timeoutMs?: number } = {},
): Promise<readonly NodeView[]> {
  return Promise.all(nodes.map((node) => observeNode(node, timeoutMs)));
}

async function observeNode(node: Asked, timeoutMs: number): Promise<NodeView> {
  const rpc = createRpc(node.rpc, { timeoutMs });
  const { name } = node;
  try {
    const [status, peers] = await Promise.all([fetchStatus(rpc), fetchPeerCount(rpc)]);
    const { height, catchingUp, validatorAddress, validatorPower: power } = status;
    return { name, height, catchingUp, peers, validatorAddress, power };
  } catch {
    const silent = { height: undefined, catchingUp: false, peers: 0, validatorAddress: "" };
    return { name, ...silent, power: 0n };
  }
}

export interface Pace {
  readonly height: bigint;
  /** Mean milliseconds between the newest blocks; undefined until there are two. */
  readonly intervalMs: number | undefined;
  readonly txsPerSecond: number;
}

export async function observePace(node: Asked & { readonly height: bigint }): Promise<Pace> {
  const { height } = node;
  const from = height > blocksSeen ? height - blocksSeen + 1n : 1n;
  const blocks = await fetchBlocks(createRpc(node.rpc, { timeoutMs: timeoutDefaultMs }), {
    from,
    to: height,
  });
  return paceOf(blocks, height);
}

/**
 * Blocks come newest first. The oldest one's transactions came before the measured span. The first
 * block of a chain has the genesis time, so it is left out.
 */
export function paceOf(summaries: readonly BlockSummary[], height: bigint): Pace {
  const blocks = summaries.filter((block) => block.height > 1n);
  const [newest, oldest] = [blocks.at(0), blocks.at(-1)];
  if (newest === undefined || oldest === undefined || newest === oldest) {
    return { height, intervalMs: undefined, txsPerSecond: 0 };
  }
  const spanMs = Date.parse(newest.time) - Date.parse(oldest.time);
  const txs = blocks.slice(0, -1).reduce((sum, block) => sum + block.txCount, 0);
  return {
    height,
    intervalMs: spanMs / (blocks.length - 1),
    txsPerSecond: spanMs > 0 ? (txs * 1000) / spanMs : 0,
  };
}

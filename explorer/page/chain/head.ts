/** Follows the chain: its description, its height and its latest blocks. */
import { computed, signal } from "@preact/signals";
import { defined } from "@pyralog/chain/base";
import { JsonNode } from "@pyralog/chain/types";
import { createRpc, fetchChain, fetchStatus, type Chain, type Rpc } from "@pyralog/sdk/client";
import { site } from "../site.ts";

export interface BlockRow {
  readonly height: bigint;
  readonly hash: string;
  readonly timeMs: number;
  readonly txCount: number;
  /** The consensus address, in upper-case hex. */
  readonly proposer: string;
}

export const blocksPerCall = 20n;
const recentMax = 100;

export const described = signal<Chain | undefined>(undefined);
export const isCatchingUp = signal(false);
/** The oldest block that the node has. */
export const firstHeight = signal(1n);
/** Newest first, without gaps. */
export const recent = signal<readonly BlockRow[]>([]);
export const height = computed(() => recent.value[0]?.height ?? 0n);
/** When this page last saw the height rise, by the browser's clock. */
export const advancedMs = signal(Date.now());
// A hidden page does not poll, so restart the stall timer when visibility changes.
document.addEventListener("visibilitychange", () => (advancedMs.value = Date.now()));
/** Changes only with a block that has transactions, once searches can find them. */
export const txHeight = signal(0n);
/** A node reports a height before it has indexed that block's transactions. */
let unindexed: bigint | undefined;
/** Changes every fifth block. */
export const slowHeight = computed(() => height.value / 5n);

export function rpc(): Rpc {
  const url = new URL(site.value.rpc ?? "", location.href).href;
  return createRpc(url, { fetch: fetch.bind(globalThis) });
}

export async function call(
  method: string,
  params: Record<string, unknown> = {},
): Promise<JsonNode> {
  return new JsonNode(await rpc().call(method, params));
}

export function chain(): Chain {
  return defined(described.value, "the chain's pages are shown once it is described");
}

export function denom(): string {
  return chain().denominations[0]?.base ?? "apyr";
}

export async function followChain(): Promise<void> {
  const status = await fetchStatus(rpc());
  described.value ??= await fetchChain(rpc());
  // The local network was reset.
  const isRewound = chain().dev && status.height < height.value;
  if (status.chainId !== chain().chainId || isRewound) location.reload();
  isCatchingUp.value = status.catchingUp;
  firstHeight.value = status.firstHeight;
  addBlocks(await fetchSince(height.value, status.height));
  if (unindexed === undefined || !(await isIndexed(unindexed))) return;
  txHeight.value = unindexed;
  unindexed = undefined;
}

function addBlocks(fresh: readonly BlockRow[]): void {
  const [latest] = fresh;
  if (latest === undefined) return;
  advancedMs.value = Date.now();
  const isJoined = fresh.at(-1)?.height === height.value + 1n;
  recent.value = [...fresh, ...(isJoined ? recent.value : [])].slice(0, recentMax);
  const withTxs = fresh.find(({ txCount }) => txCount > 0);
  if (withTxs === undefined && !isJoined) txHeight.value = latest.height;
  // On a busy chain the newest block may never be indexed in time, but the one before it is.
  if (withTxs !== undefined && unindexed !== undefined) txHeight.value = unindexed;
  unindexed = withTxs?.height ?? unindexed;
}

/** A refused search counts as done: the page that needs one shows why. */
function isIndexed(at: bigint): Promise<boolean> {
  return call("tx_search", { query: `tx.height=${at}`, prove: false, per_page: "1" }).then(
    (answer) => answer.get("total_count").int64() > 0n,
    () => true,
  );
}

async function fetchSince(known: bigint, latest: bigint): Promise<readonly BlockRow[]> {
  const tops = Array.from({ length: 5 }, (_, page) => latest - BigInt(page) * blocksPerCall);
  const pages = tops
    .filter((top) => top > known)
    // Older blocks may be pruned.
    .map((top) => (top === latest ? fetchRows(top) : fetchRows(top).catch(() => [])));
  return (await Promise.all(pages)).flat().filter((row) => row.height > known);
}

/** The block at `top`, and up to 19 before it. */
export async function fetchRows(top: bigint): Promise<readonly BlockRow[]> {
  const minHeight = String(top > blocksPerCall ? top - blocksPerCall + 1n : 1n);
  const answer = await call("blockchain", { minHeight, maxHeight: String(top) });
  const metas = answer.get("block_metas").list();
  return metas.map((meta) => ({
    height: meta.get("header").get("height").int64(),
    hash: meta.get("block_id").get("hash").text(),
    timeMs: Date.parse(meta.get("header").get("time").text()),
    txCount: Number(meta.get("num_txs").int64()),
    proposer: meta.get("header").get("proposer_address").text(),
  }));
}

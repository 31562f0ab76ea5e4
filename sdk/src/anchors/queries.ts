import { ChainError, emptyBytes } from "@pyralog/chain/base";
import { anchorWires } from "@pyralog/chain/modules";
import { ClientError, queryApp, type Rpc } from "#client";
import type { KnownHead } from "#history-log";

export interface Anchored {
  readonly log: anchorWires.AnchoredLog;
  /** All of them, oldest first. */
  readonly breaks: readonly anchorWires.Break[];
}

export interface LogName {
  /** The operator's address. */
  readonly cluster: string;
  readonly id: Uint8Array;
}

const { queryWires: wires } = anchorWires;
const path = (method: string): string => `/pyralog.anchors.v1.Query/${method}`;

/**
 * Undefined if the log has no anchor. Without `cluster`, it is the one that has anchored this id.
 * @throws ChainError `USAGE` if several have
 */
export async function findAnchored(
  rpc: Rpc,
  { id, cluster }: { readonly id: Uint8Array; readonly cluster?: string | undefined },
): Promise<Anchored | undefined> {
  const [only, ...others] = cluster === undefined ? await clustersOf(rpc, id) : [cluster];
  if (only === undefined) return undefined;
  if (others.length > 0) {
    const all = [only, ...others].join(", ");
    const message = `several clusters anchor a log with this id; name the right cluster: ${all}`;
    throw new ChainError({ code: "USAGE", message });
  }
  const request = { cluster: only, id };
  return queryApp(rpc, { path: path("Log"), method: wires.Log, request }).catch(absent);
}

/** The first few clusters that anchor a log with this id. No light client can prove this list. */
export async function clustersOf(rpc: Rpc, id: Uint8Array): Promise<readonly string[]> {
  const pagination = { key: emptyBytes, offset: 0n, limit: 8n, countTotal: false, reverse: false };
  const query = { path: path("LogsById"), method: wires.LogsById, request: { id, pagination } };
  const found = await queryApp(rpc, query).catch(absent);
  return found?.logs.map(({ cluster }) => cluster) ?? [];
}

export async function findAnchor(
  rpc: Rpc,
  request: LogName & { readonly number: number },
): Promise<anchorWires.Anchor | undefined> {
  const query = { path: path("Anchor"), method: wires.Anchor, request };
  return (await queryApp(rpc, query).catch(absent))?.anchor;
}

export async function fetchLogs(
  rpc: Rpc,
  cluster: string,
): Promise<readonly anchorWires.AnchoredLog[]> {
  const query = { path: path("Logs"), method: wires.Logs, request: { cluster } };
  return (await queryApp(rpc, query).catch(absent))?.logs ?? [];
}

export function headOf({ cluster, last }: anchorWires.AnchoredLog): KnownHead {
  const { size, root, chainId, height, number } = last;
  return { size, root, anchor: { chainId, cluster, height, number } };
}

/** Turns "not found" into undefined. */
function absent(error: unknown): undefined {
  if (!(error instanceof ClientError) || error.code !== "QUERY_REFUSED") throw error;
  if (error.message.includes("code = NotFound")) return undefined;
  if (!error.message.includes("unknown query path")) throw error;
  const message = "this chain anchors no history before the upgrade `recovery`";
  throw new ClientError({ code: "QUERY_REFUSED", message, cause: error });
}

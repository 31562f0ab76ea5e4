/** The benchmark's records, of about 110 bytes, and a node that holds them. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { bytesFromText, defined } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { bulkMethods, DataNode, querySql } from "@pyralog/sdk/data";
import type { Session } from "#processes";

export type Row = readonly [key: string, value: string];

export interface Running {
  readonly node: DataNode;
  stop(): Promise<void>;
}

export const columns = "customer text, total decimal(18,2), invoice text";
const batchRows = 4000;

export function keyOf(prefix: string, index: number): string {
  return prefix + String(index).padStart(8, "0");
}

/** Unique, and in another order than the keys. */
export function invoiceOf(index: number): string {
  return (Math.imul(index, 0x9e37_79b1) >>> 0).toString(16);
}

export function rowOf(prefix: string, index: number): Row {
  const total = `${index % 997}.${String(index % 100).padStart(2, "0")}`;
  const rest = `"items":${index % 7},"paid":true,"invoice":"${invoiceOf(index)}"`;
  return [keyOf(prefix, index), `{"customer":"customer-${index % 1000}","total":${total},${rest}}`];
}

/** `sessions` is this release's class, or another's. */
export async function startNode(sessions: typeof Session, basePort: number): Promise<Running> {
  const home = mkdtempSync(join(tmpdir(), "pyralog-bench-"));
  const shape = { mode: "single", clusters: 1, reset: false, genesisPatch: undefined } as const;
  const session = await sessions.start({ ...shape, home, basePort, exited: () => undefined });
  await session.ready();
  const node = new DataNode(defined(session.network().clusters[0]?.nodes[0], "it runs").etcd);
  const stop = async (): Promise<void> => {
    node.close();
    await session.stop();
    rmSync(home, { recursive: true, force: true });
  };
  return { node, stop };
}

export async function ingest(node: DataNode, rows: readonly Row[]): Promise<void> {
  const ids = { kind: etcd.idKind.session, count: 1 };
  const { first: client } = await node.call(bulkMethods.allocateIds, ids);
  for (let at = 0; at < rows.length; at += batchRows) {
    const puts = rows
      .slice(at, at + batchRows)
      .map(([key, value]) => ({ key: bytesFromText(key), value: bytesFromText(value), lease: 0n }));
    await node.call(bulkMethods.ingest, { client, sequence: BigInt(at / batchRows + 1), puts });
  }
}

export async function rowsAt(
  node: DataNode,
  [query = "", ...values]: readonly string[],
): Promise<readonly string[]> {
  const parameters = values.map((value) => ({ value, type: "", isNull: false }));
  const request = { query, parameters, revisions: [] };
  return (await querySql((method) => node.call(method, request))).rows;
}

/** Wall time, since the work spans processes. */
export async function timed<Value>(work: () => Promise<Value>): Promise<[ms: number, Value]> {
  const startMs = performance.now();
  const value = await work();
  return [performance.now() - startMs, value];
}

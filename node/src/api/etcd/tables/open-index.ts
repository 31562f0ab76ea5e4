/** Reads a range that has one home through a table's index, in this cluster or in another. */
import { setImmediate } from "node:timers/promises";
import { bytesFromLatin1 } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { ClusterError, endless, type KeyRange } from "#cluster/mvcc";
import { boundsOf, columnsOf, type Bound, type IndexPage, type IndexRead } from "#cluster/tables";
import { refuse, valueOf, type ClusterHandler } from "../cluster-handler.ts";

export interface IndexLookup {
  readonly table: etcd.Table;
  readonly column: string;
  readonly lower?: Bound | undefined;
  readonly upper?: Bound | undefined;
  /** Within the table's prefix, and all in one home. */
  readonly range: KeyRange;
  /** A revision of that home. */
  readonly revision: number;
}

/**
 * Pages of the records within the bounds, and perhaps of others, as encoded RangeResponses; some
 * may be empty. They come in the order of the column, then of the key, and none has NULL there.
 * Undefined if the index is missing or being built: the caller then scans. The caller has checked
 * the user's permissions, and holds a local `Scan` of the revision open.
 */
export async function openIndex(
  handler: ClusterHandler,
  { table, column, lower, upper, range, revision }: IndexLookup,
): Promise<AsyncIterable<Uint8Array> | undefined> {
  const type = columnsOf(table).find(({ name }) => name === column)?.type;
  if (type === undefined || !table.indexes.some((one) => one.column === column)) return undefined;
  const read = {
    ...boundsOf({ lower, upper }),
    prefix: table.prefix,
    column,
    type: type.name,
    key: bytesFromLatin1(range.from),
    rangeEnd: bytesFromLatin1(range.to === endless ? "\0" : range.to),
    revision,
  };
  const pageOf = readerOf(handler, read);
  const first = await pageOf(read).catch((error: unknown) => {
    // A home of an older release refuses the call. The scan reports any other refusal.
    if (!(error instanceof ClusterError) || error.code !== "REPLICA_NOT_SHARED") throw error;
  });
  return first?.isUsable === true ? pagesFrom(first, { read, pageOf }) : undefined;
}

type Reader = (read: IndexRead) => Promise<IndexPage>;

function readerOf({ backend, replicator }: ClusterHandler, { key, rangeEnd }: IndexRead): Reader {
  const { machine } = backend;
  const request = { range: { ...etcd.rangeRequestWire.empty(), key, rangeEnd } };
  const route = valueOf(machine.replicas.routes.routeOf(request, "read"));
  if (route.kind === "forward" && replicator !== undefined) {
    return (read) => replicator.tables.readIndex(route.home, read);
  }
  return async (read) => {
    await setImmediate();
    if (backend.machine !== machine) throw new ClusterError("STATE_REPLACED");
    refuse(machine.replicas.routes.checkLocal(request, "read"));
    return machine.tables.indexes.read(read);
  };
}

async function* pagesFrom(
  first: IndexPage,
  { read, pageOf }: { readonly read: IndexRead; readonly pageOf: Reader },
): AsyncGenerator<Uint8Array> {
  for (let page = first; ; page = await pageOf({ ...read, from: page.next })) {
    if (!page.isUsable) throw new ClusterError("TABLE_CHANGED", "the index was dropped");
    yield page.records;
    if (page.next.length === 0) return;
  }
}

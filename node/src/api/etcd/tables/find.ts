/** Finds a table's records at one revision, through an index where one serves the conditions. */
import { setImmediate } from "node:timers/promises";
import { latin1FromBytes } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import type { Caller } from "#api/grpc";
import { RecordFields, tableLimits } from "#cluster/columns";
import { ClusterError, spanOf } from "#cluster/mvcc";
import { columnsOf, invalid, misfitOf } from "#cluster/tables";
import type { Snapshot } from "#sql";
import type { ClusterHandler } from "../cluster-handler.ts";
import { openSnapshot } from "../sql/open-snapshot.ts";
import { Conditions } from "./conditions.ts";

interface Search {
  readonly table: etcd.Table;
  readonly request: etcd.FindRequest;
  readonly caller: Caller;
}

interface Candidates {
  readonly kvs: readonly etcd.KeyValue[];
  /** The column whose index found them; empty for a scan. */
  readonly index: string;
}

/** A search that finds nothing reports its progress this often. */
const silenceMsMax = 500;

/** @yields at least one page @throws ClusterError */
export async function* findRecords(
  handler: ClusterHandler,
  { table, request, caller }: Search,
): AsyncGenerator<etcd.FindResponse> {
  const conditions = new Conditions(table, request.conditions);
  if (request.revision < 0n) throw invalid("a revision is a positive number");
  const revisions = request.revision === 0n ? [] : [{ shard: "", revision: request.revision }];
  const snapshot = await openSnapshot(handler, { prefixes: [table.prefix], revisions, caller });
  // The client sets the pace, and may stop reading.
  const timer = setTimeout(() => snapshot.allowCompaction(), tableLimits.findRetainsMsMax).unref();
  try {
    const header = handler.header(Number(snapshot.revisions[0]?.revision));
    const pick = pickerOf({ table, request, conditions });
    let page = { ...etcd.findResponseWire.empty(), header };
    let [left, sentMs] = [request.limit > 0 ? request.limit : Infinity, performance.now()];
    for await (const { kvs, index } of candidatesOf(snapshot, { table, conditions })) {
      page = { header, index, examined: page.examined + kvs.length, ...pick(kvs, left) };
      left -= page.kvs.length;
      if (left === 0) break;
      if (page.kvs.length > 0 || performance.now() - sentMs >= silenceMsMax) {
        yield page;
        [page, sentMs] = [{ ...etcd.findResponseWire.empty(), header, index }, performance.now()];
      }
      await setImmediate();
      if (caller.signal.aborted) throw new ClusterError("CANCELLED");
    }
    yield page;
  } finally {
    clearTimeout(timer);
    snapshot.close();
  }
}

type Picked = Pick<etcd.FindResponse, "kvs" | "reasons">;

function pickerOf(
  search: Omit<Search, "caller"> & { readonly conditions: Conditions },
): (kvs: readonly etcd.KeyValue[], max: number) => Picked {
  const [columns, fields] = [columnsOf(search.table), new RecordFields()];
  return (candidates, max) => {
    const kvs = candidates.filter((record) => search.conditions.holdFor(record));
    if (!search.request.misfitsOnly) return { kvs: kvs.slice(0, max), reasons: [] };
    const reasons = kvs.map(({ value }) => misfitOf(columns, { fields, value: spanOf(value) }));
    return {
      kvs: kvs.filter((_, at) => reasons[at] !== undefined).slice(0, max),
      reasons: reasons.filter((reason) => reason !== undefined).slice(0, max),
    };
  };
}

/** @yields every matching record once, among others */
async function* candidatesOf(
  snapshot: Snapshot,
  { table, conditions }: { readonly table: etcd.Table; readonly conditions: Conditions },
): AsyncGenerator<Candidates> {
  let { from } = conditions.range;
  const { to } = conditions.range;
  if (from >= to) return;
  let hasFound = false;
  for (const lookup of conditions.lookups) {
    let isUsable = true;
    for await (const page of snapshot.lookup(0, { ...lookup, table })) {
      isUsable = page !== undefined;
      if (page === undefined) break;
      const { kvs } = etcd.rangeResponseWire.decode(page);
      // Shards come in key order, so a scan can go on where one cannot use the index.
      for (const { key } of kvs) from = maxOf(from, `${latin1FromBytes(key)}\0`);
      hasFound ||= kvs.length > 0;
      yield { kvs, index: lookup.column };
    }
    if (isUsable) return;
    if (hasFound) break;
  }
  for await (const page of snapshot.pages(0, { ranges: from < to ? [{ from, to }] : [] })) {
    const { kvs } = etcd.rangeResponseWire.decode(page);
    yield { kvs: kvs.filter(({ key }) => latin1FromBytes(key) >= from), index: "" };
  }
}

function maxOf(one: string, other: string): string {
  return one > other ? one : other;
}

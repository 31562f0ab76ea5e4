/** Named tables and queries over a real store, with DuckDB in this process. */
import assert from "node:assert/strict";
import { etcd } from "@pyralog/chain/codec";
import { LoneCluster } from "../../../testnet/test/kit/lone-cluster.ts";
import { ClusterHandler } from "../../src/api/etcd/cluster-handler.ts";
import { openSnapshot } from "../../src/api/etcd/sql/open-snapshot.ts";
import { featureLevel } from "../../src/cluster/mvcc/index.ts";
import { Summaries } from "../../src/sql/summaries.ts";
import { ask, decoded } from "./child/a-session.ts";

const caller = { header: () => undefined };

/** `columns` is like `a text not null; b integer`. */
export function aTable(name, { columns, indexes = [], prefix = `/${name}/` }) {
  return {
    ...etcd.tableWire.empty(),
    name,
    prefix: Buffer.from(prefix),
    columns: columns.split("; ").map((column) => {
      const [field, type, not] = column.split(" ");
      return { name: field, type, isNotNull: not !== undefined };
    }),
    indexes: indexes.map((column) => ({ ...etcd.tableIndexWire.empty(), column })),
  };
}

/** `onPage` runs after each page that a query reads. */
export function queriesAt(handler) {
  const summaries = new Summaries();
  const tables = () => handler.backend.machine.tables.list();
  return (query, { revision, onPage, ...order } = {}) => {
    const revisions = revision === undefined ? [] : [{ shard: "", revision }];
    const open = async (prefixes) => {
      const snapshot = await openSnapshot(handler, { prefixes, revisions, caller });
      const watched = (name) =>
        async function* (...given) {
          await onPage?.();
          for await (const page of snapshot[name](...given)) {
            yield page;
            await onPage?.();
          }
        };
      return { ...snapshot, pages: watched("pages"), lookup: watched("lookup") };
    };
    return ask({ tables, open }, { query, summaries, ...order });
  };
}

export async function aDatabase() {
  const backend = new LoneCluster();
  backend.stop();
  const { machine } = backend;
  const handler = new ClusterHandler({ backend, nowSecond: () => 1 });
  const run = queriesAt(handler);
  const propose = async (request) =>
    assert.equal((await backend.propose(request)).error, undefined);
  const change = (command) => propose({ tables: command });
  await propose({ featureLevel: featureLevel.recovery });
  return {
    backend,
    handler,
    propose,
    run,
    query: async (query, options) => decoded(await run(query, options)),
    /** A key has one character for each byte. Without a value, it is deleted. */
    write: (name, value) => {
      const key = Buffer.from(name, "latin1");
      if (value === undefined)
        return propose({ deleteRange: { ...etcd.deleteRangeRequestWire.empty(), key } });
      return propose({ put: { ...etcd.putRequestWire.empty(), key, value: Buffer.from(value) } });
    },
    define: async (table, { builds = true } = {}) => {
      await change({ change: { before: machine.tables.get(table.name), after: table } });
      const next = () => (builds ? machine.tables.indexes.nextBatch() : undefined);
      for (let batch = next(); batch !== undefined; batch = next()) await change({ batch });
    },
  };
}

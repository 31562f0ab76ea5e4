/** Tables as one cluster has them: the state of their indexes, and what it cannot enforce. */
import { latin1FromBytes } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { alarmType, type Alarms } from "#cluster/mvcc";
import {
  describePrefix,
  isActiveActive,
  rangeOfPrefix,
  type Replica,
  type Replicas,
} from "#cluster/replicas";
import type { Tables } from "./tables.ts";

interface Cluster {
  readonly tables: Tables;
  readonly replicas: Replicas;
  readonly alarms: Alarms;
}

/** Leaves out the names that it does not know. */
export function describeHere(cluster: Cluster, names: readonly string[]): etcd.TablesResponse {
  const { tables: all, replicas, alarms } = cluster;
  const tables = names.flatMap((name) => all.get(name) ?? []).map((table) => all.describe(table));
  const notices = tables
    .filter(({ isStrict }) => isStrict)
    .flatMap(({ name, prefix }) =>
      replicas.routes
        .overlapping(rangeOfPrefix(latin1FromBytes(prefix)))
        .filter((replica) => replica !== replicas.routes.shards.moving)
        .flatMap((replica) => gapOf(replica, name) ?? []),
    );
  const isBuilding = tables.some(({ indexes }) => indexes.some(({ state }) => state !== "ready"));
  if (isBuilding && alarms.raised(alarmType.noSpace).length > 0) {
    notices.push("no index is built while the space alarm is raised; see etcdctl alarm list");
  }
  return { header: undefined, tables, notices };
}

/** The definition within a description. */
export function definitionOf(table: etcd.Table): etcd.Table {
  const indexes = table.indexes.map(({ column }) => ({ ...etcd.tableIndexWire.empty(), column }));
  return { ...table, indexes };
}

/** How a replicated prefix escapes a strict table. */
function gapOf(replica: Replica, table: string): string | undefined {
  const prefix = describePrefix(replica);
  const { counter, set } = etcd.replicaType;
  if (isActiveActive(replica) && (replica.type === counter || replica.type === set)) {
    return `${prefix} holds counters or sets, not JSON objects: ${table} refuses every write`;
  }
  if (isActiveActive(replica)) {
    return (
      `${prefix} is active-active: ${table} cannot refuse what other clusters write and this one ` +
      "merges; create the table in each of them too"
    );
  }
  if (replica.isServing) return undefined;
  const home = replica.placement.home.name;
  return (
    `${prefix} has its home in ${home}: ${table} only refuses writes that are sent through ` +
    `this cluster; create the table in ${home} too`
  );
}

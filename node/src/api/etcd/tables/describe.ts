/** Tables as users see them: with their indexes' state over all shards, and with notices. */
import { equalBytes } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { definitionOf, describeHere } from "#cluster/tables";
import type { ShardTables } from "#federation/replication";
import type { ClusterHandler } from "../cluster-handler.ts";

export async function describeTables(
  handler: ClusterHandler,
  tables: readonly etcd.Table[],
): Promise<etcd.TablesResponse> {
  const names = tables.map(({ name }) => name);
  // Other shards only differ in the indexes, and in what they enforce.
  const isShared = tables.some(({ isStrict, indexes }) => isStrict || indexes.length > 0);
  const others = (isShared ? await handler.replicator?.tables.elsewhere(names) : undefined) ?? [];
  const here = describeHere(handler.backend.machine, names);
  const shards = [{ shard: "this shard", described: here }, ...others];
  const notices = shards.flatMap((shard) => noticesOf(shard, tables));
  return {
    header: handler.header(),
    tables: tables.map((table) => summed(table, shards)),
    notices: [...new Set(notices)],
  };
}

function noticesOf({ shard, described }: ShardTables, tables: readonly etcd.Table[]): string[] {
  const until = "it follows the definitions that it last got until it has the root's";
  if (described === undefined) return [`${shard} does not answer, or is not upgraded; ${until}`];
  const isBehind = tables.some((table) => copyIn(described, table) === undefined);
  return [...(isBehind ? [`${shard} is behind; ${until}`] : []), ...described.notices];
}

function summed(table: etcd.Table, shards: readonly ShardTables[]): etcd.Table {
  const copies = shards.map(({ described }) => described && copyIn(described, table));
  const indexes = table.indexes.map(({ column }, at) => {
    const parts = copies.flatMap((copy) => copy?.indexes[at] ?? []);
    const sum = (name: "keysDone" | "keysTotal" | "bytes"): number =>
      parts.reduce((total, part) => total + part[name], 0);
    const known = parts.every(({ state }) => state === "ready") ? "ready" : "building";
    const state = parts.length < shards.length ? "unknown" : known;
    return {
      column,
      state,
      keysDone: sum("keysDone"),
      keysTotal: sum("keysTotal"),
      bytes: sum("bytes"),
    };
  });
  return { ...table, indexes };
}

/** A shard's description of the table, if its definition is the same. */
function copyIn({ tables }: etcd.TablesResponse, table: etcd.Table): etcd.Table | undefined {
  const copy = tables.find(({ name }) => name === table.name);
  const encoded = copy && etcd.tableWire.encode(definitionOf(copy));
  return encoded && equalBytes(encoded, etcd.tableWire.encode(table)) ? copy : undefined;
}

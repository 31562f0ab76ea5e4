import type { etcd } from "@pyralog/chain/codec";

export const revisionColumns: readonly string[] = ["create_revision", "mod_revision"];

/** A table's columns as SQL shows them, in their order. */
export function columnsOfView({ columns }: etcd.Table): readonly etcd.TableColumn[] {
  const revisions = revisionColumns.map((name) => ({ name, type: "bigint", isNotNull: true }));
  return [{ name: "key", type: "text", isNotNull: true }, ...columns, ...revisions];
}

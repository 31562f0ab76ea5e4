import { etcd } from "@pyralog/chain/codec";
import { featureLevel } from "#cluster/mvcc";
import { digestOf } from "#cluster/tables";
import type { Parts } from "../parts.ts";
import type { Report, Sync } from "./messages.ts";

/** The root's table definitions, unless the shard has reported the same. */
export function tablesToCopy({ member }: Parts, report: Report | undefined): Sync["tables"] {
  const { tables } = member.machine;
  return report?.tablesDigest === tables.digest ? undefined : { tables: tables.list() };
}

/** Replaces this shard's table definitions with the root's, if they differ. @throws ClusterError */
export async function copyTables({ member, level }: Parts, copy: Sync["tables"]): Promise<void> {
  if (copy === undefined || level < featureLevel.recovery) return;
  if (digestOf(copy.tables) === member.machine.tables.digest) return;
  const answer = await member.propose({ tables: { ...etcd.tablesCommandWire.empty(), copy } });
  if (answer.kind === "refused") throw answer.error;
}

/** The part of a backup file that holds the keys of all shards. */
import { existsSync, renameSync } from "node:fs";
import { join } from "node:path";
import { unusable } from "#backup";
import { CommandError } from "#config";
import type { ClusterAccess } from "../cluster/ask-cluster.ts";
import { allShardsName, progress, recordsName } from "./layout.ts";
import { saveAllShards, type SavedRecords } from "./save-records.ts";

interface Wanted {
  readonly access: ClusterAccess;
  readonly file: string;
  readonly records: SavedRecords;
  /** Undefined if no flag was given. */
  readonly allShards: boolean | undefined;
}

/**
 * Returns whether the file was written. Without the flag, a shard that is down does not keep the
 * root from saving its own records. @throws CommandError
 */
export async function addAllShards({ access, file, records, allShards }: Wanted): Promise<boolean> {
  if (records.otherShards.length === 0 || !(allShards ?? records.isUnifiedRoot)) return false;
  progress("saving all shards");
  try {
    await saveAllShards(access, file);
    return true;
  } catch (error) {
    if (allShards === true || !(error instanceof CommandError)) throw error;
    process.stderr.write(`only this shard is saved: ${error.message}\n`);
    return false;
  }
}

/** Puts the records of all shards in the place of the node's own. @throws CommandError */
export function chooseAllShards(unpacked: string, source: string): void {
  const file = join(unpacked, allShardsName);
  if (!existsSync(file)) {
    const remedy = "leave out --all-shards, or take a file of `pyralogd backup --all-shards`";
    throw unusable(source, `it holds no other shards; ${remedy}`);
  }
  renameSync(file, join(unpacked, recordsName));
}

export function allShardsNotice(unpacked: string): readonly string[] {
  if (!existsSync(join(unpacked, allShardsName))) return [];
  return [
    "these are the records of one shard. If other shards are lost too, restore again with " +
      "--replace --all-shards, which gives one cluster with the keys of all at one revision",
  ];
}

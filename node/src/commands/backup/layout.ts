/** The layout of a backup file, shared by `backup` and `restore`. */
import { existsSync, statSync } from "node:fs";
import { join } from "node:path";
import { CommandError, hasChain, homePaths } from "#config";
import { openTable } from "#io";
import { PortError } from "#ports";

/** In the format of `etcdctl snapshot save`. */
export const recordsName = "records.db";
/** The same with the keys of all shards. */
export const allShardsName = "all-shards.db";
/** In copy order: start-up repairs tables that are behind chain.db, but not ones ahead of it. */
export const chainTables = ["index.db", "application.db", "chain.db"] as const;
export const walName = "wal";

/** A running node holds its tables' locks. @throws CommandError `HOME_IN_USE` for another user */
export async function isRunning(home: string): Promise<boolean> {
  const name = hasChain({ home, environment: process.env }) ? "chain.db" : "cluster/data.db";
  const table = join(homePaths(home).data, name);
  if (!existsSync(table)) return false;
  const { uid } = statSync(table);
  if ((process.getuid?.() ?? uid) !== uid) {
    // Opening the table would leave files in it that the node cannot write.
    const message = `${home} belongs to user ${uid}; run this as that user, as with \`sudo -u\``;
    throw new CommandError({ code: "HOME_IN_USE", message });
  }
  try {
    await (await openTable(table)).close();
    return false;
  } catch (error) {
    if (!(error instanceof PortError)) throw error;
    return error.code === "LOCKED";
  }
}

export function progress(text: string): void {
  if (process.stderr.isTTY) process.stderr.write(`${text}\n`);
}

/** The `Table` port over RocksDB. A table can be open only once, in one process. */
import { resolve } from "node:path";
import { PortError, type Log, type Table } from "#ports";
import { portErrorFrom } from "./port-error-from.ts";
import { prepareTable, removeUnfinished } from "./prepare-table.ts";
import { checkFiles } from "./rocksdb/check-files.ts";
import { loadEngine } from "./rocksdb/load-engine.ts";
import { RocksTable } from "./rocksdb/rocks-table.ts";

export interface TableOptions {
  /** Enables the block cache, which may serve reads even for another copy of the same files. */
  readonly isCached?: boolean;
  /** The write buffer size. A larger one makes fewer files, and so fewer compactions. */
  readonly bufferBytes?: number;
  /** Skips the verification on opening, which takes longer for a larger table. */
  readonly isVerifiedLazily?: boolean;
  /** Shrinks deleted files in steps. Not for a table whose open files a backup reads. */
  readonly freesGradually?: boolean;
  /** Receives the progress of a LevelDB migration. */
  readonly log?: Log;
}

/** The time limit for verifying a table on opening. The rest is verified when it is read. */
const readOverMsMax = 2_000;

/** The paths open in this process. RocksDB's lock excludes only other processes. */
const openHere = new Set<string>();

export async function openTable(path: string, options: TableOptions = {}): Promise<Table> {
  const { log, isVerifiedLazily = false, ...ofTable } = options;
  const whole = resolve(path);
  if (openHere.has(whole)) throw new PortError({ code: "LOCKED", facts: { path } });
  openHere.add(whole);
  try {
    const engine = await loadEngine();
    await prepareTable({ path: whole, engine, log });
    await checkFiles(whole);
    const closed = (): boolean => openHere.delete(whole);
    const table = new RocksTable({ engine, path: whole, closed, ...ofTable });
    try {
      await removeUnfinished(whole);
      if (!isVerifiedLazily) await table.readOver(readOverMsMax);
    } catch (error) {
      await table.close();
      throw error;
    }
    return table;
  } catch (error) {
    openHere.delete(whole);
    throw portErrorFrom(error, path);
  }
}

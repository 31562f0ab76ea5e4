/** The `Table` port over RocksDB. One process at a time may have a table open, and that once. */
import { resolve } from "node:path";
import { PortError, type Log, type Table } from "#ports";
import { portErrorFrom } from "./port-error-from.ts";
import { prepareTable, removeUnfinished } from "./prepare-table.ts";
import { checkFiles } from "./rocksdb/check-files.ts";
import { loadEngine } from "./rocksdb/load-engine.ts";
import { RocksTable } from "./rocksdb/rocks-table.ts";

export interface TableOptions {
  /** What was read before may be answered from memory, even for another copy of the same files. */
  readonly isCached?: boolean;
  /** What the engine gathers for one file: the fewer files, the less often it merges them. */
  readonly bufferBytes?: number;
  /** The caller reads every entry before it uses any, which verifies them, so opening need not. */
  readonly isLoadedWhole?: boolean;
  /** Told what takes long: carrying an old table over. */
  readonly log?: Log;
}

/** Of a table that takes longer, the rest is verified when it is read. */
const readOverMsMax = 2_000;

/** The engine's lock keeps other processes out; within one, all who open a path would share it. */
const openHere = new Set<string>();

export async function openTable(path: string, options: TableOptions = {}): Promise<Table> {
  const { log, isLoadedWhole = false, ...ofTable } = options;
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
      if (!isLoadedWhole) await table.readOver(readOverMsMax);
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

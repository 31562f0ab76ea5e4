import { emptyBytes } from "@pyralog/chain/base";
import type { Table, TableWrite } from "#ports";

const deletesPerBatch = 10_000;

/** Deletes every entry, in several batches. */
export async function clearTable(table: Table): Promise<void> {
  let batch: TableWrite[] = [];
  for await (const [key] of table.scan({ from: emptyBytes })) {
    if (batch.push({ key }) < deletesPerBatch) continue;
    await table.write(batch);
    batch = [];
  }
  if (batch.length > 0) await table.write(batch);
}

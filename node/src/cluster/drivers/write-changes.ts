import type { UnsavedIndex } from "#cluster/mvcc";
import type { GroupTable } from "#cluster/stores";
import type { Clock, TableWrite, Timers } from "#ports";
import { clusterLimits } from "./limits.ts";

interface Parts {
  readonly table: GroupTable;
  readonly timers: Timers;
  readonly clock: Clock;
}

/** Writes what goes ahead in small batches, and then the rest in one. */
export async function writeChanges(changes: UnsavedIndex, parts: Parts): Promise<void> {
  const { table, timers, clock } = parts;
  let endMs = clock.monotonicMs() + clusterLimits.saveSliceMs;
  // A shrunk block is read from the table first, which may wait for the disk.
  const isPauseDue = (count: number): boolean =>
    count % clusterLimits.savedPerTurn === 0 || clock.monotonicMs() >= endMs;
  const pause = async (): Promise<void> => {
    await timers.pause();
    endMs = clock.monotonicMs() + clusterLimits.saveSliceMs;
  };
  let [batch, bytes]: [TableWrite[], number] = [[], 0];
  for (const write of changes.ahead) {
    bytes += write.value?.length ?? 0;
    if (isPauseDue(batch.push(write))) await pause();
    if (bytes < clusterLimits.aheadBatchBytes) continue;
    await table.write(batch);
    [batch, bytes] = [[], 0];
  }
  for (const write of changes.writes) {
    if (isPauseDue(batch.push(write))) await pause();
  }
  if (batch.length > 0) await table.write(batch);
  changes.saved();
}

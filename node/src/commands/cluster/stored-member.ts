/** Reads a stopped node's cluster data by replaying its Raft log on a copy, without a network. */
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fencePath, openMember, type ClusterMember } from "#cluster/drivers";
import { memberIdOf } from "#cluster/machine";
import { CommandError, homePaths } from "#config";
import { copyDirectory, openDisk, openTable, systemClock, systemEntropy, systemTimers } from "#io";
import { showNodeId } from "../show-node-id.ts";

const stalledMsMax = 30_000;
const pollMs = 20;
const done = (): Promise<void> => Promise.resolve();

/** The copy is made in `scratch`, which the caller removes. */
export async function withStoredMember<Value>(
  { home, scratch }: { readonly home: string; readonly scratch: string },
  work: (member: ClusterMember) => Promise<Value>,
): Promise<Value> {
  // A copied symbolic link, as to a second disk, would lead back to the member's own files.
  await copyDirectory(join(homePaths(home).data, "cluster"), scratch);
  // Remove the fence from the copy, so that a fenced member can be backed up too.
  await rm(join(scratch, fencePath), { force: true });
  const self = showNodeId(home);
  const table = await openTable(join(scratch, "data.db"));
  const failures: unknown[] = [];
  try {
    const member = await openMember({
      id: memberIdOf(self),
      founders: [],
      commitsTail: true,
      disk: await openDisk(scratch),
      table,
      wire: { self, start: done, stop: done, send: () => false, ban: () => undefined },
      clock: systemClock,
      timers: systemTimers,
      entropy: systemEntropy,
      log: { write: () => undefined },
      quotaBytes: Number.MAX_SAFE_INTEGER,
      freeBytes: () => Promise.resolve(Number.MAX_SAFE_INTEGER),
      failed: (error) => failures.push(error),
    });
    try {
      await member.start();
      await applied(member, failures);
      return await work(member);
    } finally {
      await member.stop();
    }
  } finally {
    await table.close();
  }
}

async function applied(member: ClusterMember, failures: readonly unknown[]): Promise<void> {
  for (let [last, stalledMs] = [-1n, 0]; stalledMs < stalledMsMax; stalledMs += pollMs) {
    if (failures.length > 0) throw failures[0];
    if (member.isReplayed) return;
    const { raftAppliedIndex } = member.status();
    if (raftAppliedIndex !== last) [last, stalledMs] = [raftAppliedIndex, 0];
    await sleep(pollMs);
  }
  throw new CommandError({
    code: "CLUSTER_REFUSED",
    message: "replaying this member's log makes no progress; back up another member",
  });
}

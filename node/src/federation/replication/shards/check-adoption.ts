/** A restored root copies the newer map of a shard that is added again, which may hide its keys. */
import { etcd } from "@pyralog/chain/codec";
import { keysOfRange } from "#cluster/mvcc";
import { assignedRanges, describeRange } from "#cluster/replicas";
import type { Parts } from "../parts.ts";
import { invalid } from "./map-changes.ts";
import type { Report } from "./messages.ts";

/**
 * A restore raises the revision, so keys above the shard's were written since.
 * @throws ClusterError if the shard's map would take such keys from the root
 */
export async function checkAdoption(
  parts: Parts,
  { shard, report }: { readonly shard: etcd.Shard; readonly report: Report },
): Promise<void> {
  const { newer, revision } = report;
  const { version } = parts.replicas.routes.shards.state.map;
  if (newer === undefined || newer.version <= version + 1) return;
  for (const range of assignedRanges(newer)) {
    // Before unification, the shard's revision says nothing of the others' keys.
    const isChecked = newer.isUnified
      ? range.shard !== newer.shards[0]?.id
      : range.shard === shard.id;
    if (!isChecked) continue;
    const compare = {
      ...etcd.compareWire.empty(),
      ...keysOfRange(range),
      target: etcd.compareTarget.mod,
      result: etcd.compareResult.less,
      modRevision: BigInt(Math.max(revision, newer.revisionFloor) + 1),
    };
    const { machine } = parts.member;
    if (await parts.inSlices(machine.reads.holdsAt(compare, machine.revision))) continue;
    throw invalid(
      `${shard.name} is a former shard, whose map would hide what was written to ` +
        `${describeRange(range)} since the restore; add a cluster with a new home instead, or ` +
        "restore the root again and add this shard before clients connect",
    );
  }
}

/**
 * Restores a shard to a revision that all shards share. A transaction that is prepared at that
 * point may have been committed at or below it, which only a later entry of the log says.
 */
import { finish } from "@pyralog/chain/base";
import type { etcd } from "@pyralog/chain/codec";
import type { KeyValueMachine } from "#cluster/machine";
import { decodeLogEntry, storedRules } from "#cluster/mvcc";
import { commitCommandWire } from "#cluster/shards";
import type { Change } from "./changes.ts";
import type { Target } from "./plan.ts";

/** The target's revision, if the machine is a shard that shares its revisions with others. */
export function commonRevisionOf(machine: KeyValueMachine, target: Target): number | undefined {
  const { isUnified } = machine.replicas.routes.shards;
  return isUnified && target.kind === "revision" ? target.revision : undefined;
}

/** Of a change after the point, only the outcomes of transactions; one above it is an abort. */
export function outcomesIn(
  { data }: Change,
  revision: number,
): Partial<etcd.InternalRaftRequest> | undefined {
  const entry = data.length === 0 ? undefined : finish(decodeLogEntry(data)).shardEntry;
  if (entry?.topic !== "commit") return undefined;
  const finishes = commitCommandWire.decode(entry.body, storedRules).finishes.map((one) => {
    const isLater = one.decision !== undefined && one.decision.revision > revision;
    return isLater ? { ...one, decision: undefined } : one;
  });
  const body = commitCommandWire.encode({ ...commitCommandWire.empty(), finishes });
  return { shardEntry: { topic: entry.topic, body } };
}

/**
 * Applies batches of ordinary puts, one revision per batch. A client numbers its batches
 * consecutively, and the last number per client is stored, so a resent batch has no effect.
 */
import { defined, ok, refused, type Result, type Work } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { ClusterError, nameFromSpan, type Answer, type Keyspace } from "#cluster/mvcc";
import { bulkLimits, type BulkMarks } from "#cluster/shards";

/** The checks that do not depend on the state. */
export function checkBulkBatch(given: etcd.BulkBatch): ClusterError | undefined {
  const batch = etcd.PackedBatch.from(given);
  const { count, sequence } = batch;
  if (sequence === 0n) return new ClusterError("BULK_BATCH_MISSING");
  if (count > bulkLimits.putsMax) return new ClusterError("OPERATIONS_TOO_MANY");
  const keys = new Set<string>();
  for (let put = 0; put < count; put++) keys.add(nameFromSpan(batch.key(put)));
  if (count === 0 || keys.has("")) return new ClusterError("KEY_EMPTY");
  return keys.size < count ? new ClusterError("KEY_DUPLICATE") : undefined;
}

/** @yields while it waits for the engine */
export function* applyBatch(
  { keyspace, marks }: { readonly keyspace: Keyspace; readonly marks: BulkMarks },
  { bulkBatch, isNextBatch }: etcd.InternalRaftRequest,
): Work<Result<Answer, ClusterError>> {
  const batch = etcd.PackedBatch.from(defined(bulkBatch, "the entry has a batch"));
  const { client, sequence } = batch;
  const mark = marks.get(client);
  if (mark === undefined) return refused(new ClusterError("BULK_CLIENT_OLD"));
  if (mark.sequence > 0n && sequence <= mark.sequence) {
    return ok({ kind: "bulkBatch", writtenAt: mark.revision });
  }
  if (sequence !== mark.sequence + 1n && !isNextBatch) {
    return refused(new ClusterError("BULK_BATCH_MISSING"));
  }
  for (const lease of batch.leases.values()) {
    if (keyspace.leases.get(lease) === undefined)
      return refused(new ClusterError("LEASE_NOT_FOUND"));
  }
  yield* write(keyspace, batch);
  const revision = keyspace.versions.next;
  marks.raise({ client, sequence, revision });
  return ok({ kind: "bulkBatch", writtenAt: revision });
}

function* write({ versions, leases }: Keyspace, batch: etcd.PackedBatch): Work<void> {
  const { count, leases: leased } = batch;
  for (let put = 0; put < count; put++) {
    const key = batch.key(put);
    const name = nameFromSpan(key);
    const lease = leased.size === 0 ? 0n : (leased.get(put) ?? 0n);
    versions.put(name, { key, value: batch.value(put), lease });
    leases.attach(name, lease);
    if (versions.cache.isPauseDue()) yield;
  }
}

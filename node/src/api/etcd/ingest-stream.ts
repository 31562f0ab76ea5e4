/**
 * One stream of batches. They are proposed several at a time, as pacing allows, and acknowledged in
 * order. The first refusal ends the stream, since later batches would leave a gap. A client that
 * reconnects resends its unacknowledged batches.
 */
import { assert } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { checkBulkBatch } from "#cluster/machine";
import { ClusterError, type Outcome } from "#cluster/mvcc";
import { answerInOrder } from "./answer-in-order.ts";
import { refuse, type ClusterHandler } from "./cluster-handler.ts";
import type { StreamCall } from "#api/grpc";

type Call = StreamCall<etcd.BulkBatch, etcd.BulkReceipt>;

/** Resolves once the client has half-closed and every batch is acknowledged. */
export function ingest(handler: ClusterHandler, call: Call): Promise<void> {
  return answerInOrder<etcd.BulkBatch, etcd.BulkReceipt, etcd.BulkReceipt>(call, {
    begin: (batch, before) => write({ handler, call, batch, before }),
    answer: (receipt) => receipt,
  });
}

async function write({
  handler,
  call,
  batch: bulkBatch,
  before,
}: {
  readonly handler: ClusterHandler;
  readonly call: Call;
  readonly batch: etcd.BulkBatch;
  readonly before: Promise<etcd.BulkReceipt> | undefined;
}): Promise<etcd.BulkReceipt> {
  refuse(checkBulkBatch(bulkBatch));
  const { count } = etcd.PackedBatch.from(bulkBatch);
  const propose = async (): Promise<Outcome> => {
    // Nobody awaits the batch of an ended stream, and so late it could undo newer writes.
    if (call.signal.aborted) throw new ClusterError("STOPPED");
    return await handler.propose({ bulkBatch }, call);
  };
  const prepare = async (prepared: () => void): Promise<Outcome> => {
    const isWanted = !call.signal.aborted && !handler.isAnonymous(call);
    if (isWanted) await handler.backend.readAhead?.prepare(bulkBatch);
    prepared();
    return await propose();
  };
  const proposed = handler.backend.pacing?.admit(count, prepare) ?? propose();
  const outcome = await proposed.catch(async (error: unknown) => {
    const isEarly = error instanceof ClusterError && error.code === "BULK_BATCH_MISSING";
    if (!isEarly || before === undefined) throw error;
    // The previous batch may have been delayed: by locked keys, an election or another partition.
    await before;
    return await propose();
  });
  assert(outcome.kind === "bulkBatch", "a batch is answered as one");
  return { header: handler.header(outcome.writtenAt), sequence: bulkBatch.sequence };
}

/**
 * One stream of reads, several per message. All reads of a message see the same state, which is
 * linearizable unless every one of them is serializable.
 */
import { concatBytes } from "@pyralog/chain/base";
import { bytes, etcd, message, optional, repeated } from "@pyralog/chain/codec";
import { checkRangeRequest, ClusterError, requestLimits, storedRules } from "#cluster/mvcc";
import { answerInOrder } from "./answer-in-order.ts";
import { refuse, type ClusterHandler } from "./cluster-handler.ts";
import { prefetchReads } from "./prefetch-reads.ts";
import { inSlices, type StreamCall } from "#api/grpc";

type Call = StreamCall<etcd.BulkReads, etcd.BulkReadReplies>;

const encodedTxnWire = message("pyralog.cluster.EncodedReads", {
  header: optional(1, etcd.responseHeaderWire),
  responses: repeated(3, message("pyralog.cluster.EncodedRead", { range: bytes(1) })),
});
const encodedReplyWire = message("pyralog.cluster.EncodedReply", { range: bytes(2) });

/** Resolves once the client has half-closed and every read is answered. */
export function answerReads(handler: ClusterHandler, call: Call): Promise<void> {
  return answerInOrder(call, {
    begin: async (asked) => {
      await ready(handler, asked);
      return asked;
    },
    answer: async ({ reads }) => {
      await prefetchReads(handler, { requests: reads.map((range) => ({ range })), caller: call });
      const txn = txnOf(reads);
      const { replicator } = handler;
      const isElsewhere = replicator?.isUnified({ txn }) === true && replicator.isRemote({ txn });
      const response = isElsewhere ? await handler.readRemote({ txn }, call) : undefined;
      if (response !== undefined) return repliesOf(response);
      for (const range of reads) handler.assertAllowed({ range }, call);
      return inSlices(handler.backend.machine.reads.ranges(reads, handler.header()), call);
    },
  });
}

/** Resolves once this member is up to date enough to serve the reads. */
async function ready(handler: ClusterHandler, { reads }: etcd.BulkReads): Promise<void> {
  if (reads.length > requestLimits.operationsMax) throw new ClusterError("OPERATIONS_TOO_MANY");
  for (const read of reads) refuse(checkRangeRequest(read));
  if (reads.every(({ serializable }) => serializable)) return;
  if (handler.backend.status().isLearner) throw new ClusterError("LEARNER_UNSUPPORTED");
  await handler.readBarrier({ txn: txnOf(reads) });
}

function txnOf(reads: readonly etcd.RangeRequest[]): etcd.TxnRequest {
  const success = reads.map((requestRange) => ({ ...etcd.requestOpWire.empty(), requestRange }));
  return { compare: [], success, failure: [] };
}

/** Turns an encoded TxnResponse into a ReadResponse. Concatenated messages merge. */
function repliesOf(response: Uint8Array): Uint8Array {
  const { header, responses } = encodedTxnWire.decode(response, storedRules);
  const replies = responses.map(({ range }) => encodedReplyWire.encode({ range }));
  return concatBytes([etcd.bulkReadRepliesWire.encode({ header, replies: [] }), ...replies]);
}

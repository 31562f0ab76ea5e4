/** A transaction without writes, on a snapshot of any shards. */
import { emptyBytes } from "@pyralog/chain/base";
import { bool, bytes, etcd, message, repeated, type MessageValue } from "@pyralog/chain/codec";
import { withHeader } from "../../forwarder.ts";
import type { ShardSnapshot } from "./shard-snapshot.ts";

/** etcd's ResponseOp and TxnResponse, for responses that are encoded already. */
const operationWire = message("pyralog.replication.EncodedResponseOp", {
  range: bytes(1),
  txn: bytes(4),
});
const responseWire = message("pyralog.replication.EncodedTxnResponse", {
  succeeded: bool(2),
  responses: repeated(3, operationWire),
});

/** An encoded TxnResponse without a header. @throws ClusterError */
export async function readTxn(snapshot: ShardSnapshot, txn: etcd.TxnRequest): Promise<Uint8Array> {
  const results = await Promise.all(txn.compare.map((compare) => snapshot.holds(compare)));
  const succeeded = results.every(Boolean);
  const outcomes = await Promise.allSettled(
    (succeeded ? txn.success : txn.failure).map((operation) => readOperation(snapshot, operation)),
  );
  // As in etcd, the first operation that fails gives the error.
  const responses = outcomes.map((outcome) => {
    if (outcome.status === "rejected") throw outcome.reason;
    return outcome.value;
  });
  return responseWire.encode({ succeeded, responses });
}

async function readOperation(
  snapshot: ShardSnapshot,
  { requestRange, requestTxn }: etcd.RequestOp,
): Promise<MessageValue<typeof operationWire>> {
  const header = etcd.responseHeaderWire.empty();
  if (requestRange === undefined) {
    const txn = requestTxn && withHeader(await readTxn(snapshot, requestTxn), header);
    return { range: emptyBytes, txn: txn ?? emptyBytes };
  }
  const revision = BigInt(snapshot.revision);
  const range = withHeader(await snapshot.range(requestRange), { ...header, revision });
  return { range, txn: emptyBytes };
}

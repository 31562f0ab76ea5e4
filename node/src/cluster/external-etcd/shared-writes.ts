/**
 * A client's write to shared keys, made by the node. Its etcd transaction compares the head, so it
 * takes effect only if the locks and homes that it was checked against are still the present ones.
 */
import { defined } from "@pyralog/chain/base";
import type { etcd } from "@pyralog/chain/codec";
import { ClusterError, writtenRanges } from "#cluster/mvcc";
import type { Clock } from "#ports";
import { markerWire, phase } from "./layout.ts";
import { externalEtcdLimits } from "./limits.ts";
import type { Source } from "./load-state.ts";
import type { LogFollower } from "./log-follower.ts";
import { isWrittenAt, keysOf, merged, operationOf, putOf, txnMethod } from "./requests.ts";

export type Write = Partial<Pick<etcd.InternalRaftRequest, "put" | "deleteRange" | "txn">>;

export interface Written {
  readonly header: etcd.ResponseHeader | undefined;
  readonly response: etcd.ResponseOp;
}

interface Parts extends Source {
  readonly follower: LogFollower;
  readonly clock: Clock;
}

/** Sends the write at most once. @throws ClusterError, EtcdError; GrpcError with etcd's refusal */
export async function writeShared(write: Write, parts: Parts): Promise<Written> {
  const { client, layout, follower, clock } = parts;
  const { put: requestPut, deleteRange: requestDeleteRange, txn: requestTxn } = write;
  const operation = operationOf({ requestPut, requestDeleteRange, requestTxn });
  const success = [operation, putOf(layout.marker, markerOf(write))];
  const endMs = clock.monotonicMs() + externalEtcdLimits.callMsMax;
  for (;;) {
    const isOpen = (): boolean => follower.head.phase === phase.open;
    const leftMs = endMs - clock.monotonicMs();
    if (leftMs <= 0 || !(await follower.changes.until(isOpen, leftMs))) {
      throw new ClusterError("TIMEOUT");
    }
    if (!isOpen()) continue;
    const { across, replicas } = follower.state.machine;
    const error = across.checkFree(write) ?? replicas.routes.checkLocal(write, "write");
    if (error !== undefined) throw error;
    const compare = [isWrittenAt(layout.head, follower.head.revision)];
    const answer = await client.once(txnMethod, { compare, success, failure: [] });
    if (answer.succeeded) {
      return { header: answer.header, response: defined(answer.responses[0], "it has a response") };
    }
    await follower.barrier();
  }
}

function markerOf(write: Write): Uint8Array {
  const ranges = merged([...writtenRanges(write)]);
  const exact = markerWire.encode({ ranges: ranges.map((range) => keysOf(range)) });
  if (exact.length <= externalEtcdLimits.markerBytesMax) return exact;
  return markerWire.encode({ ranges: [{ key: Uint8Array.of(0), rangeEnd: Uint8Array.of(0) }] });
}

/** etcdserverpb.KV: reads are served locally, and writes go through the log. */
import { setImmediate } from "node:timers/promises";
import { assert } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import {
  checkDeleteRangeRequest,
  checkPutRequest,
  checkRangeRequest,
  checkTxnInSteps,
  ClusterError,
  isReadOnly,
} from "#cluster/mvcc";
import { refuse, type ClusterHandler } from "../cluster-handler.ts";
import { inSlices, unary, type Caller, type Methods } from "#api/grpc";
import { etcdLimits } from "../limits.ts";
import { prefetchReads } from "../prefetch-reads.ts";
import { ReadTurns } from "../read-turns.ts";

export function keyValueMethods(handler: ClusterHandler): Methods {
  const turns = new ReadTurns(handler.backend);
  return {
    "/etcdserverpb.KV/Range": unary(
      { request: etcd.rangeRequestWire, response: etcd.rangeResponseWire },
      (request, caller) => range(handler, { request, caller, turns }),
    ),
    "/etcdserverpb.KV/Put": unary(
      { request: etcd.putRequestWire, response: etcd.putResponseWire },
      async (put, caller) => {
        refuse(checkPutRequest(put));
        const outcome = await handler.propose({ put }, caller);
        assert(outcome.kind === "put", "a put is answered as one");
        return { ...outcome.response, header: handler.header(outcome.revision) };
      },
    ),
    "/etcdserverpb.KV/DeleteRange": unary(
      { request: etcd.deleteRangeRequestWire, response: etcd.deleteRangeResponseWire },
      async (deleteRange, caller) => {
        refuse(checkDeleteRangeRequest(deleteRange));
        const outcome = await handler.propose({ deleteRange }, caller);
        assert(outcome.kind === "deleteRange", "a deletion is answered as one");
        return inSlices(outcome.encode(handler.header(outcome.revision)), caller);
      },
    ),
    "/etcdserverpb.KV/Txn": unary(
      { request: etcd.txnRequestWire, response: etcd.txnResponseWire },
      (request, caller) => transact(handler, { request, caller, turns }),
    ),
    "/etcdserverpb.KV/Compact": unary(
      { request: etcd.compactionRequestWire, response: etcd.compactionResponseWire },
      async (compaction, caller) => {
        handler.assertAdministrator(caller);
        const outcome = await handler.propose({ compaction }, caller);
        if (compaction.physical) {
          await handler.replicator?.cleaned(compaction.revision);
          await cleaned(handler);
        }
        return { header: handler.header(outcome.revision) };
      },
    ),
  };
}

/** Resolves once this member has physically removed all compacted versions. */
async function cleaned({ backend }: ClusterHandler): Promise<void> {
  if (backend.cleaned !== undefined) return backend.cleaned();
  // Yield first, so that responses to this turn's entries can pin the revisions they read.
  do await setImmediate();
  while (backend.machine.clean(etcdLimits.keysCleanedPerTurn));
}

interface Asked<Request> {
  readonly request: Request;
  readonly caller: Caller;
  readonly turns: ReadTurns;
}

async function range(
  handler: ClusterHandler,
  { request, caller, turns }: Asked<etcd.RangeRequest>,
): Promise<Uint8Array> {
  if (!request.serializable && handler.backend.status().isLearner) {
    throw new ClusterError("LEARNER_UNSUPPORTED");
  }
  refuse(checkRangeRequest(request));
  if (!request.serializable) await handler.readBarrier({ range: request });
  const readHere = (): Uint8Array | Promise<Uint8Array> => {
    const [{ reads }, header] = [handler.backend.machine, handler.header()];
    return reads.single(request, header) ?? inSlices(reads.range(request, header), caller);
  };
  return readPrefetched(handler, { request: { range: request }, caller, turns, readHere });
}

/** A read-only transaction does not go through the log. */
async function transact(
  handler: ClusterHandler,
  { request, caller, turns }: Asked<etcd.TxnRequest>,
): Promise<Uint8Array> {
  refuse(await inSlices(checkTxnInSteps(request), caller));
  if (!isReadOnly(request)) {
    const outcome = await handler.propose({ txn: request }, caller);
    assert(outcome.kind === "txn", "a transaction is answered as one");
    return inSlices(outcome.encode(handler.header(outcome.revision)), caller);
  }
  if (!isSerializable(request)) await handler.readBarrier({ txn: request });
  const readHere = (): Promise<Uint8Array> =>
    inSlices(handler.backend.machine.reads.txn(request, handler.header()), caller);
  return readPrefetched(handler, { request: { txn: request }, caller, turns, readHere });
}

interface Read extends Asked<Parameters<ClusterHandler["readRemote"]>[0]> {
  readonly readHere: () => Uint8Array | Promise<Uint8Array>;
}

function readPrefetched(handler: ClusterHandler, asked: Read): Uint8Array | Promise<Uint8Array> {
  const fetched = prefetchReads(handler, { requests: [asked.request], caller: asked.caller });
  return fetched === undefined ? read(handler, asked) : fetched.then(() => read(handler, asked));
}

/** Reads the keys where they are served. That is decided in the turn in which `readHere` begins. */
function read(handler: ClusterHandler, asked: Read): Uint8Array | Promise<Uint8Array> {
  const { request, caller, turns, readHere } = asked;
  return turns.run(() => {
    if (handler.replicator?.isRemote(request) === true) {
      return handler.readRemote(request, caller).then((found) => found ?? read(handler, asked));
    }
    handler.assertAllowed(request, caller);
    return readHere();
  });
}

function isSerializable({ success, failure }: etcd.TxnRequest): boolean {
  return [...success, ...failure].every(({ requestRange }) => requestRange?.serializable === true);
}

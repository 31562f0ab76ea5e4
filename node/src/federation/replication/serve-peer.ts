/** Answers a stream that another cluster opened. It reaches only the prefixes shared with it. */
import { assert, emptyBytes, type Result, type Work } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import {
  checkDeleteRangeRequest,
  checkPutRequest,
  checkRangeRequest,
  checkRequestBytes,
  checkTxnInSteps,
  checkWatchRequest,
  ClusterError,
  featureLevel,
  isReadOnly,
  keyRange,
} from "#cluster/mvcc";
import {
  checkForwardable,
  forwardedResultWire,
  operationsOf,
  replicaLimits,
  type ForwardedWrite,
  type Replica,
} from "#cluster/replicas";
import type { ClusterStream } from "#ports";
import { Binding } from "./handshake.ts";
import { linkLimits } from "./limits.ts";
import { aboutWire, replyWire, type Call, type Reply } from "./messages.ts";
import type { Parts } from "./parts.ts";
import { publish } from "./publisher.ts";
import { RequestIntake, type Taken } from "./request-intake.ts";
import type { Sharding } from "./shards/sharding.ts";
import type { SharedTables } from "./shared-tables.ts";

const watchBatchBytes = 1024 * 1024;

interface Served {
  readonly stream: ClusterStream;
  readonly sharding: Sharding;
  readonly tables: SharedTables;
}

export async function servePeer(parts: Parts, served: Served): Promise<void> {
  const { stream } = served;
  try {
    const frame = await parts.within(linkLimits.answerMsMax, stream.receive());
    if (frame === undefined) return;
    const intake = new RequestIntake(parts, stream.cluster);
    const first = await intake.take(frame);
    const report = first.kind === "request" ? first.request.report : undefined;
    if (report === undefined) await serveCalls(parts, { ...served, first, intake });
    else await publish(parts, { stream, report });
  } catch (error) {
    if (!(error instanceof ClusterError)) throw error;
    await stream.send(replyWire.encode(refusalOf(error)));
  } finally {
    stream.close();
  }
}

function refusalOf({ code, detail }: ClusterError): Reply {
  return { ...replyWire.empty(), code, detail };
}

async function serveCalls(
  parts: Parts,
  {
    stream,
    first,
    intake,
    ...services
  }: Served & { readonly first: Taken; readonly intake: RequestIntake },
): Promise<void> {
  const peer = stream.cluster;
  let [inFlight, sent] = [0, Promise.resolve()];
  const serve = async (call: Call, release: () => void): Promise<void> => {
    let reply: Reply;
    try {
      if (++inFlight > linkLimits.callsMax) throw new ClusterError("REQUESTS_TOO_MANY");
      reply = { ...replyWire.empty(), value: await answer(parts, { peer, call, ...services }) };
    } catch (error) {
      if (!(error instanceof ClusterError)) throw error;
      reply = refusalOf(error);
    } finally {
      release();
    }
    inFlight--;
    await (sent = stream.send(replyWire.encode({ ...reply, number: call.number })));
  };
  for (let taken = first; ;) {
    if (taken.kind === "refused") {
      await stream.send(replyWire.encode({ ...replyWire.empty(), ...taken }));
      if (taken.code === "REPLICA_NOT_SHARED") return;
    } else {
      const { call } = taken.request;
      if (call === undefined || parts.isClosed) return;
      // A non-peer gets one response. A peer that does not read its responses is not read either.
      if (!parts.replicas.routes.isPeer(peer)) return serve(call, taken.release);
      parts.spawn(serve(call, taken.release));
      await sent;
    }
    const frame = await stream.receive();
    if (frame === undefined) return;
    taken = await intake.take(frame);
  }
}

interface Asked {
  readonly peer: string;
  readonly call: Call;
}

async function answer(
  parts: Parts,
  { peer, call, sharding, tables }: Asked & Omit<Served, "stream">,
): Promise<Uint8Array> {
  const { write, watch } = call;
  if (parts.member.status().leader === 0n) throw new ClusterError("NO_LEADER");
  if (call.topic !== undefined) return sharding.links.serve(peer, call.topic);
  if (parts.replicas.routes.shards.get(peer) !== undefined) parts.clock.observe(call.revisionFloor);
  if (write !== undefined) {
    await sharding.transactions.unlocked(write);
    return applyWrite(parts, { peer, write });
  }
  if (watch !== undefined) return pollWatch(parts, { peer, watch });
  if (call.range !== undefined || call.txn !== undefined) return read(parts, { peer, call });
  await parts.member.readBarrier();
  if (call.tables !== undefined) return tables.serve(peer, call.tables);
  if (call.shard !== undefined) return sharding.serve(peer, call.shard);
  return describeOrRelease(parts, { peer, call });
}

async function describeOrRelease(parts: Parts, { peer, call }: Asked): Promise<Uint8Array> {
  const { release, describe } = call;
  const binding = new Binding(parts, { prefix: release?.prefix ?? describe, peer });
  if (release !== undefined) {
    // Refuse with an error code that the older release knows.
    if (call.level < featureLevel.recovery && binding.replica.isServing) {
      const detail = `upgrade all members of ${binding.link.name} before it becomes the home`;
      throw new ClusterError("REPLICA_CONFLICT", detail);
    }
    await parts.command({ ...binding.address, release });
  }
  return aboutWire.encode(binding.about);
}

async function applyWrite(
  parts: Parts,
  { peer, write }: { readonly peer: string; readonly write: ForwardedWrite },
): Promise<Uint8Array> {
  refuse(await parts.inSlices(checkWrite(write)));
  const isShared = (): boolean => parts.replicas.routes.isPeer(peer);
  if (!isShared()) await parts.member.readBarrier();
  if (!isShared()) throw new ClusterError("REPLICA_NOT_SHARED");
  // A shard sends leases only once it is unified, which this member may be about to learn.
  if (parts.replicas.routes.shards.get(peer) === undefined) refuse(checkForwardable(write));
  const outcome = await parts.command({ peer, write });
  assert(outcome.kind === "replica", "a command is answered as one");
  return outcome.value;
}

/**
 * The same checks as the data API makes for a client.
 * @yields within a large transaction
 */
function* checkWrite({ put, deleteRange, txn }: ForwardedWrite): Work<ClusterError | undefined> {
  if ([put, deleteRange, txn].filter((one) => one !== undefined).length !== 1) {
    return new ClusterError("OPERATION_AMBIGUOUS");
  }
  const operation = { requestPut: put, requestDeleteRange: deleteRange, requestTxn: txn };
  const { length } = etcd.requestOpWire.encode({ ...operation, requestRange: undefined });
  return (
    checkRequestBytes(length) ??
    (put && checkPutRequest(put)) ??
    (deleteRange && checkDeleteRangeRequest(deleteRange)) ??
    (txn && (yield* checkTxnInSteps(txn)))
  );
}

async function read(parts: Parts, { peer, call }: Asked): Promise<Uint8Array> {
  refuse(parts.given.remoteRefusal);
  const { range } = call;
  const txn = range === undefined ? call.txn : undefined;
  refuse(
    (range && checkRangeRequest(range)) ?? (txn && (await parts.inSlices(checkTxnInSteps(txn)))),
  );
  if (txn !== undefined && !isReadOnly(txn)) throw new ClusterError("OPERATION_AMBIGUOUS");
  await parts.member.readBarrier({ range, txn });
  const { reads, revision, replicas } = parts.member.machine;
  const floor = floorOf(replicas.routes.servedTo(peer, { range, txn }));
  const ranges = [range, ...operationsOf(txn).map(({ requestRange }) => requestRange)];
  if (ranges.some((one) => one !== undefined && one.revision > 0n && one.revision <= floor)) {
    throw new ClusterError("REVISION_COMPACTED");
  }
  const work =
    range === undefined ? txn && reads.txn(txn, undefined) : reads.range(range, undefined);
  const response = work === undefined ? emptyBytes : await parts.inSlices(work);
  if (response.length > replicaLimits.forwardedBytesMax) {
    throw new ClusterError("REPLICA_RESPONSE_LOST", "read with a limit");
  }
  return forwardedResultWire.encode({ ...forwardedResultWire.empty(), response, revision });
}

/** The highest revision that may stem from an earlier home. @throws ClusterError */
function floorOf(served: Result<readonly Replica[], ClusterError>): number {
  if (served.kind === "refused") throw served.error;
  return Math.max(...served.value.map(({ revisionFloor }) => revisionFloor));
}

/** A remote watch is a series of polls, so the home keeps nothing for a watcher that is slow. */
async function pollWatch(
  parts: Parts,
  { peer, watch }: { readonly peer: string; readonly watch: etcd.WatchCreateRequest },
): Promise<Uint8Array> {
  refuse(parts.given.remoteRefusal ?? checkWatchRequest(watch));
  if (watch.startRevision <= 0n) await parts.member.readBarrier();
  const { machine } = parts.member;
  const range = { ...etcd.rangeRequestWire.empty(), key: watch.key, rangeEnd: watch.rangeEnd };
  const served = (): number => floorOf(parts.replicas.routes.servedTo(peer, { range }));
  const floor = Math.max(
    served(),
    parts.replicas.routes.shards.floorOf(keyRange(watch.key, watch.rangeEnd)),
  );
  if (watch.startRevision <= 0n) return watchResponse({ revision: machine.revision });
  if (watch.startRevision <= floor) return watchResponse({ compactRevision: floor + 1 });
  let wake: (() => void) | undefined;
  const watcher = machine.watch(watch, () => wake?.());
  try {
    let batch = watcher.take(watchBatchBytes);
    if (batch === undefined) {
      const woken = new Promise<void>((resolve) => {
        wake = resolve;
      });
      await parts.within(linkLimits.watchPollMs, woken);
      served();
      batch = watcher.take(watchBatchBytes);
    }
    while (batch?.kind === "events" && batch.isPaused === true) {
      await parts.given.timers.pause();
      served();
      batch = watcher.take(watchBatchBytes);
    }
    return watchResponse(batch ?? { revision: watcher.progress() });
  } finally {
    watcher.cancel();
  }
}

function watchResponse(batch: {
  readonly revision?: number;
  readonly compactRevision?: number;
  readonly events?: readonly etcd.Event[];
}): Uint8Array {
  const { revision = 0, compactRevision = 0, events = [] } = batch;
  const encoded = etcd.watchResponseWire.encode({
    ...etcd.watchResponseWire.empty(),
    header: { ...etcd.responseHeaderWire.empty(), revision: BigInt(revision) },
    compactRevision: BigInt(compactRevision),
    events,
  });
  // One revision with more than a frame of events: the client must read the keys instead.
  const isLarge = encoded.length > replicaLimits.forwardedBytesMax;
  return isLarge ? watchResponse({ compactRevision: revision + 1 }) : encoded;
}

function refuse(error: ClusterError | undefined): void {
  if (error !== undefined) throw error;
}

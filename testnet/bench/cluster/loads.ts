/** The loads, with the same keys and values for both sides. */
import { randomBytes } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { bytesFromText } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { framed } from "@pyralog/grpc";
import { messagesOf, type Client } from "./client.ts";

export interface Load {
  /** Operations of one measured round. */
  readonly count: number;
  run(client: Client, count: number): Promise<void>;
}

const keysCount = 1_000;
const value = new Uint8Array(100).fill(7);
const putsTogether = 100;
const watchersCount = 100;
/** Maximum unacknowledged puts: as many as the concurrent transactions hold. */
const putsWaitingMax = 20_000;
/** New keys per round, in hundreds: both sides end with a million. */
const newHundreds = 2_000;
const readsCount = 2_000;
/** Maximum unanswered read messages: as many as the calls in flight in other loads. */
const messagesMax = 256;
const attemptsMax = 20;
/** Retry delay while a cluster has no leader. */
const pauseMs = 250;

const keyOf = (index: number): Uint8Array =>
  bytesFromText(`key/${String(index % keysCount).padStart(6, "0")}`);
const putOf = (index: number): etcd.PutRequest => ({
  ...etcd.putRequestWire.empty(),
  key: keyOf(index),
  value,
});

let newKeysCount = 0;
/** Far longer than any engine's compression window. */
const noise = randomBytes(4 * 1024 * 1024);
/** A new key with an incompressible value. */
function newPut(): etcd.PutRequest {
  const start = (newKeysCount * value.length) % (noise.length - value.length);
  return {
    ...etcd.putRequestWire.empty(),
    key: bytesFromText(`new/${String(newKeysCount++).padStart(10, "0")}`),
    value: noise.subarray(start, start + value.length),
  };
}

const knownPuts = Array.from({ length: keysCount }, (_, index) => putOf(index));
const putFrames = knownPuts.map((put) => framed(etcd.putRequestWire.encode(put)));

export const puts: Load = unary({
  path: "/etcdserverpb.KV/Put",
  count: 2_000,
  frames: putFrames,
});

/** The milliseconds that each put takes, one at a time and at each member in turn. */
export async function timePuts(client: Client, count: number): Promise<readonly number[]> {
  const times: number[] = [];
  for (const frame of putFrames.slice(0, count)) {
    const startMs = performance.now();
    await client.callAll({
      path: "/etcdserverpb.KV/Put",
      count: 1,
      inFlight: 1,
      request: () => frame,
    });
    times.push(performance.now() - startMs);
  }
  return times;
}

/** Measures the overhead of a call that does nothing. */
export const emptyCalls: Load = unary({
  path: "/grpc.health.v1.Health/Check",
  count: 2_000,
  frames: [framed(new Uint8Array(0))],
});

function transactionOf(putAt: (index: number) => etcd.PutRequest): Uint8Array {
  const success = Array.from({ length: putsTogether }, (_, index) => ({
    ...etcd.requestOpWire.empty(),
    requestPut: putAt(index),
  }));
  return framed(etcd.txnRequestWire.encode({ ...etcd.txnRequestWire.empty(), success }));
}

const txn = { path: "/etcdserverpb.KV/Txn", count: 200 };
export const transactions: Load = unary({
  ...txn,
  frames: Array.from({ length: keysCount / putsTogether }, (_, batch) =>
    transactionOf((index) => putOf(batch * putsTogether + index)),
  ),
});

export const transactionsOfNewKeys: Load = {
  count: newHundreds,
  run: (client, count) => client.callAll({ ...txn, count, request: () => transactionOf(newPut) }),
};

const readOf = (index: number, serializable: boolean): etcd.RangeRequest => ({
  ...etcd.rangeRequestWire.empty(),
  key: keyOf(index),
  serializable,
});
const readFrames = (serializable: boolean): readonly Uint8Array[] =>
  Array.from({ length: keysCount }, (_, index) =>
    framed(etcd.rangeRequestWire.encode(readOf(index, serializable))),
  );
const read = { path: "/etcdserverpb.KV/Range", count: readsCount };
export const reads: { readonly linearizable: Load; readonly plain: Load } = {
  linearizable: unary({ ...read, frames: readFrames(false) }),
  plain: unary({ ...read, frames: readFrames(true) }),
};

function unary(calls: {
  readonly path: string;
  readonly count: number;
  readonly frames: readonly Uint8Array[];
}): Load {
  const { path, count, frames } = calls;
  const [first = new Uint8Array(0)] = frames;
  const request = (index: number): Uint8Array => frames[index % frames.length] ?? first;
  return { count, run: (client, times) => client.callAll({ path, count: times, request }) };
}

/** Puts until every watcher has seen each of them. */
export const watchers: Load = {
  count: 200,
  run: async (client, count) => {
    const create = {
      ...etcd.watchCreateRequestWire.empty(),
      key: bytesFromText("key/"),
      rangeEnd: bytesFromText("key0"),
    };
    const request = { ...etcd.watchRequestWire.empty(), createRequest: create };
    const frame = framed(etcd.watchRequestWire.encode(request));
    const calls = Array.from({ length: watchersCount }, () => {
      const stream = client.open("/etcdserverpb.Watch/Watch");
      stream.write(frame);
      return stream;
    });
    const streams = calls.map(messagesOf);
    await Promise.all(streams.map((stream) => stream.next()));
    const seen = streams.map((stream) => see(stream, count));
    await puts.run(client, count);
    await Promise.all(seen);
    // Close the watches, or they would receive the writes of later loads.
    for (const stream of calls) stream.close();
  },
};

async function see(stream: AsyncGenerator<Uint8Array>, count: number): Promise<void> {
  for (let seen = 0; seen < count;) {
    const { value: message } = await stream.next();
    if (!(message instanceof Uint8Array)) throw new Error("a watch ended early");
    seen += etcd.watchResponseWire.decode(message).events.length;
  }
  await stream.return(undefined);
}

/** One stream with `together` reads per message; an operation is one read. */
export function streamedReads(options: {
  readonly together: number;
  readonly serializable: boolean;
}): Load {
  const { together, serializable } = options;
  const frames = Array.from({ length: keysCount }, (_, message) => {
    const asked = Array.from({ length: together }, (_read, index) =>
      readOf(message * together + index, serializable),
    );
    return framed(etcd.bulkReadsWire.encode({ reads: asked }));
  });
  return {
    // Use many reads, since they are cheap and CPU time has a resolution of 10 ms.
    count: 10 * readsCount,
    run: async (client, count) => {
      const stream = client.open("/pyralog.cluster.v1.Bulk/Read");
      const messages = Math.ceil(count / together);
      let [sent, answered] = [0, 0];
      const fill = (): void => {
        while (sent < messages && sent < answered + messagesMax) {
          stream.write(frames[sent++ % keysCount]);
        }
        if (sent === messages) stream.end();
      };
      fill();
      for await (const reply of messagesOf(stream)) {
        if (reply.length === 0) throw new Error("a read was not answered");
        answered++;
        if (sent < messages) fill();
      }
      if (answered < messages) throw new Error("the stream of reads ended early");
    },
  };
}

interface Batches {
  readonly together: number;
  readonly isNew: boolean;
}

/**
 * One bulk stream; an operation is a hundred puts, as in a transaction. Each round is large enough
 * to include its share of checkpoints and storage engine work.
 */
export function ingest({ together, isNew }: Batches): Load {
  return {
    count: isNew ? newHundreds : 5_000,
    run: async (client, count) => {
      const number = BigInt(Date.now());
      const batches = Math.ceil((count * putsTogether) / together);
      let received = 0;
      for (let attempt = 0; received < batches; attempt++) {
        if (attempt === attemptsMax) throw new Error("the bulk stream ends early each time");
        received = await send(client, { number, received, batches, together, isNew });
        if (received < batches) await sleep(pauseMs);
      }
    },
  };
}

/** Returns the last acknowledged batch, since a leader change ends the stream. */
async function send(
  client: Client,
  work: Batches & {
    readonly number: bigint;
    readonly received: number;
    readonly batches: number;
  },
): Promise<number> {
  const { batches, together } = work;
  const stream = client.open("/pyralog.cluster.v1.Bulk/Ingest");
  let { received } = work;
  let sent = received;
  const fill = (): void => {
    while (sent < batches && sent < received + putsWaitingMax / together) {
      stream.write(batchOf({ ...work, sequence: ++sent }));
    }
    if (sent === batches) stream.end();
  };
  fill();
  for await (const receipt of messagesOf(stream)) {
    received = Number(etcd.bulkReceiptWire.decode(receipt).sequence);
    if (sent < batches) fill();
  }
  return received;
}

function batchOf(of: Batches & { readonly number: bigint; readonly sequence: number }): Uint8Array {
  const { number: client, sequence, together, isNew } = of;
  const batch = Array.from({ length: together }, (_, index) =>
    isNew ? newPut() : (knownPuts[(sequence * together + index) % keysCount] ?? putOf(0)),
  );
  return framed(etcd.bulkBatchWire.encode({ client, sequence: BigInt(sequence), puts: batch }));
}

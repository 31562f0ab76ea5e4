/**
 * Responses that may be large. A reply only describes the reads, so applying an entry reads
 * nothing. The member that answers encodes it in steps, copying each KeyValue as stored.
 */
import { concatBytes, type Work } from "@pyralog/chain/base";
import { etcd, Writer } from "@pyralog/chain/codec";
import { requestLimits } from "./check-request.ts";
import { ClusterError } from "./errors.ts";
import { countOf, select, withoutValue, type CountedRead, type RangeRead } from "./read-range.ts";
import type { Prefetch } from "./store/prefetch.ts";
import { keysPerStep, type Versions } from "./versions.ts";

export interface DeleteReply {
  readonly kind: "deleteRange";
  readonly deleted: number;
  /** Finds the deleted keys, if they were asked for. */
  readonly previous: RangeRead | undefined;
}

export interface TxnReply {
  readonly kind: "txn";
  readonly succeeded: boolean;
  /** Each with the revision for its header. */
  readonly replies: readonly { readonly reply: Reply; readonly revision: number }[];
}

export type Reply =
  | { readonly kind: "range"; readonly read: CountedRead }
  | { readonly kind: "put"; readonly prevKv: etcd.KeyValue | undefined }
  | DeleteReply
  | TxnReply
  /** The answer to one message of the bulk read stream. */
  | { readonly kind: "reads"; readonly reads: readonly CountedRead[] }
  | { readonly kind: "nothing" };

type Header = etcd.ResponseHeader | undefined;

interface EncoderOptions {
  readonly bytesMax?: number | undefined;
  readonly prefetches?: boolean;
}

/** Field numbers of the codec's messages. */
const fields = { kvs: 2, prevKvs: 3, responses: 3, replies: 2 } as const;
const operationFields = { range: 1, put: 2, deleteRange: 3, txn: 4 } as const;
const lengthDelimited = 2;
const bytesPerStep = 64 * 1024;
const joinedBytesMax = 4096;
/** Shared by all replies, so it must be empty whenever one pauses. */
const writer = new Writer();

/** The RangeResponse with one version, or none: the same bytes that `ReplyEncoder` gives. */
export function encodeOne(record: Uint8Array | undefined, header: Header): Uint8Array {
  const wire = etcd.rangeResponseWire;
  writer.clear();
  wire.write(writer, { header, kvs: [], more: false, count: 0n });
  if (record !== undefined) {
    writer.uint32(8 * fields.kvs + lengthDelimited);
    writer.bytes(record);
    wire.write(writer, { header: undefined, kvs: [], more: false, count: 1n });
  }
  return writer.finish();
}

export class ReplyEncoder {
  readonly #versions: Versions;
  readonly #chunks: Uint8Array[] = [];
  readonly #bytesMax: number;
  readonly #prefetch: Prefetch | undefined;
  #length = 0;

  /** With `prefetches`, a step may yield a promise. */
  constructor(versions: Versions, { bytesMax, prefetches = false }: EncoderOptions = {}) {
    this.#bytesMax = bytesMax ?? requestLimits.responseBytesMax;
    this.#prefetch = prefetches ? versions.storage.prefetch : undefined;
    this.#versions = versions;
  }

  /**
   * Call once per encoder.
   * @yields between steps @throws ClusterError `RESPONSE_TOO_LARGE`
   */
  *encode(reply: Reply, header: Header): Work<Uint8Array> {
    yield* this.#reply(reply, header);
    if (this.#length <= bytesPerStep) return concatBytes(this.#chunks);
    const whole = new Uint8Array(this.#length);
    let at = 0;
    for (const chunk of this.#chunks) {
      whole.set(chunk, at);
      at += chunk.length;
      yield;
    }
    return whole;
  }

  *#reply(reply: Reply, header: Header): Work<void> {
    switch (reply.kind) {
      case "range": {
        const empty = etcd.rangeResponseWire.empty();
        this.#add(etcd.rangeResponseWire.encode({ ...empty, header }));
        const more = yield* this.#records(reply.read, fields.kvs);
        const count = yield* countOf(this.#versions, reply.read);
        this.#add(etcd.rangeResponseWire.encode({ ...empty, more, count }));
        return;
      }
      case "put":
        this.#add(etcd.putResponseWire.encode({ header, prevKv: reply.prevKv }));
        return;
      case "deleteRange": {
        const deleted = BigInt(reply.deleted);
        this.#add(etcd.deleteRangeResponseWire.encode({ header, deleted, prevKvs: [] }));
        if (reply.previous !== undefined) yield* this.#records(reply.previous, fields.prevKvs);
        return;
      }
      case "txn":
        yield* this.#transaction(reply, header);
        return;
      case "reads":
        this.#add(etcd.bulkReadRepliesWire.encode({ header, replies: [] }));
        for (const [index, read] of reply.reads.entries()) {
          const close = this.#open(fields.replies);
          yield* this.#reply({ kind: "range", read }, undefined);
          close();
          if ((index + 1) % keysPerStep === 0) yield;
        }
        return;
      case "nothing":
    }
  }

  *#transaction({ succeeded, replies }: TxnReply, header: Header): Work<void> {
    this.#add(etcd.txnResponseWire.encode({ header, succeeded, responses: [] }));
    for (const [index, { reply, revision }] of replies.entries()) {
      const before = this.#length;
      const closeOperation = this.#open(fields.responses);
      if (reply.kind !== "nothing" && reply.kind !== "reads") {
        const close = this.#open(operationFields[reply.kind]);
        yield* this.#reply(reply, {
          ...etcd.responseHeaderWire.empty(),
          revision: BigInt(revision),
        });
        close();
      }
      closeOperation();
      const isLong = reply.kind === "txn" || this.#length - before >= bytesPerStep;
      if (isLong || (index + 1) % keysPerStep === 0) yield;
    }
  }

  /**
   * Returns whether the read's limit left keys out.
   * @yields between batches of keys
   */
  *#records(read: RangeRead, field: number): Work<boolean> {
    const selection = select(this.#versions, { ...read, sortLimits: requestLimits });
    let step = selection.next();
    for (let isFirst = true; step.done !== true; step = selection.next(), isFirst = false) {
      if (!isFirst) yield;
      writer.clear();
      let at = 0;
      for (const row of step.value) {
        const fetched = this.#prefetch?.valuesFrom(step.value, at++);
        if (fetched !== undefined) yield* this.#pause(fetched);
        writeRecord(this.#versions.encoded(row), { field, isKeyOnly: read.request.keysOnly });
        if (writer.position >= bytesPerStep) yield* this.#pause(undefined);
      }
      if (writer.position > 0) this.#add(writer.finish());
    }
    return step.value;
  }

  *#pause(awaited: Promise<void> | undefined): Work<void> {
    if (writer.position > 0) this.#add(writer.finish());
    yield awaited;
    writer.clear();
  }

  /** Begins a nested message; the returned function ends it, and fills its length in. */
  #open(field: number): () => void {
    const [at, start] = [this.#chunks.push(new Uint8Array(0)) - 1, this.#length];
    return () => {
      writer.clear();
      writer.uint32(8 * field + lengthDelimited);
      writer.uint32(this.#length - start);
      this.#length += writer.position;
      // Join short chunks: each has about 100 bytes of overhead, and there may be a million.
      if (this.#length - start <= joinedBytesMax) {
        for (const chunk of this.#chunks.splice(at + 1)) writer.raw(chunk);
      }
      this.#chunks[at] = writer.finish();
    };
  }

  #add(chunk: Uint8Array): void {
    this.#length += chunk.length;
    if (this.#length > this.#bytesMax) throw new ClusterError("RESPONSE_TOO_LARGE");
    this.#chunks.push(chunk);
  }
}

function writeRecord(
  record: Uint8Array,
  { field, isKeyOnly }: { readonly field: number; readonly isKeyOnly: boolean },
): void {
  writer.uint32(8 * field + lengthDelimited);
  if (!isKeyOnly) return writer.bytes(record);
  const opened = writer.open();
  etcd.keyValueWire.write(writer, withoutValue(etcd.keyValueWire.decode(record)));
  writer.close(opened);
}

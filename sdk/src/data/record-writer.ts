/** Writes the records of an import: over the bulk stream, or as transactions to a plain etcd. */
import { concatBytes } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { batchesOf, encodePuts, isScattered } from "./batches.ts";
import { bulkMethods } from "./bulk-methods.ts";
import { dataMethods } from "./data-methods.ts";
import type { FileRecord } from "./file-record.ts";
import { hasStatus } from "./grpc.ts";
import type { Connection } from "./on-node.ts";
import { fetchBorders, fetchOwners, isAcrossPartitions } from "./partitions.ts";
import { withRetries } from "./retry.ts";

export interface Batch {
  readonly records: readonly FileRecord[];
  /** The same as an encoded bulk batch, without client and sequence. */
  readonly puts: Uint8Array;
}

interface Stream {
  readonly client: bigint;
  readonly borders: readonly Uint8Array[];
  /** By the map at the start. A batch that a move has split since is only slower. */
  readonly shardOf: (key: string) => number;
}

const ingest = { ...bulkMethods.ingest, request: etcd.packedBatchWire };
const bulkPutsMax = 4096;
/** Each scattered key may need its own index page, and other writes wait for the whole batch. */
const scatteredPutsMax = 512;
/** A member takes batches in order, so another import waits for all that were sent. */
const batchesSentMax = 8;
/** etcd's default `--max-txn-ops`. */
const txnPutsMax = 128;
/** The maximum number of partitions, and so of splits that can interrupt a round. */
const splitsMax = 32;

export class RecordWriter {
  /** Revision of the last acknowledged batch. */
  revision = 0n;
  readonly #connection: Connection;
  /** Undefined for a plain etcd. */
  #stream: Stream | undefined;
  /** Sequence number of this client's last acknowledged batch. */
  #sequence = 0n;
  #pending: Batch[] = [];

  constructor(connection: Connection) {
    this.#connection = connection;
  }

  /** Returns whether the server has the bulk stream. */
  async open(): Promise<boolean> {
    const { node } = this.#connection;
    try {
      const request = { kind: etcd.idKind.session, count: 1 };
      const { first: client } = await node.call(bulkMethods.allocateIds, request);
      this.#stream = {
        client,
        borders: await fetchBorders(node),
        shardOf: await fetchOwners(node),
      };
      this.#sequence = 0n;
    } catch (error) {
      if (!hasStatus(error, "unimplemented")) throw error;
    }
    return this.#stream !== undefined;
  }

  /** After a failure: the first batch that was not acknowledged. */
  get failed(): readonly FileRecord[] {
    return this.#pending[0]?.records ?? [];
  }

  /** Prepares a round for `write`. It may be called while the previous round is being written. */
  cut(round: readonly FileRecord[]): readonly Batch[] {
    const streamPutsMax = isScattered(round) ? scatteredPutsMax : bulkPutsMax;
    const putsMax = this.#stream === undefined ? txnPutsMax : streamPutsMax;
    const batches = batchesOf(round, { borders: [], ...this.#stream, putsMax });
    return batches.map((records) => ({ records, puts: encodePuts(records) }));
  }

  /** Resolves when all records are durable. */
  async write(batches: readonly Batch[]): Promise<void> {
    this.#pending = [...batches];
    for (let splits = 0; ; splits++) {
      try {
        while (this.#pending.length > 0) await withRetries(this.#connection, () => this.#send());
        return;
      } catch (error) {
        if (!isAcrossPartitions(error) || splits === splitsMax) throw error;
        // Use a new client id, so that no earlier batch can later fill a gap in the sequence.
        await this.open();
        this.#pending = [...this.cut(this.#pending.flatMap(({ records }) => records))];
      }
    }
  }

  async #send(): Promise<void> {
    const { node } = this.#connection;
    if (this.#stream === undefined) {
      for (const batch of this.#pending.slice()) {
        this.#acknowledge((await node.call(dataMethods.txn, txnFrom(batch))).header);
      }
      return;
    }
    const { client } = this.#stream;
    const requests = this.#pending.slice(0, batchesSentMax).map(({ puts }, index) => {
      const sequence = this.#sequence + BigInt(index + 1);
      const head = etcd.bulkBatchWire.encode({ client, sequence, puts: [] });
      return new etcd.PackedBatch(concatBytes([head, puts]));
    });
    for await (const { header } of node.exchange(ingest, requests)) {
      this.#acknowledge(header);
    }
  }

  #acknowledge(header: etcd.ResponseHeader | undefined): void {
    this.#pending.shift();
    this.#sequence++;
    this.revision = header?.revision ?? this.revision;
  }
}

function txnFrom(batch: Batch): etcd.TxnRequest {
  const success = etcd.bulkBatchWire.decode(batch.puts).puts.map(({ key, value }) => ({
    ...etcd.requestOpWire.empty(),
    requestPut: { ...etcd.putRequestWire.empty(), key, value },
  }));
  return { compare: [], success, failure: [] };
}

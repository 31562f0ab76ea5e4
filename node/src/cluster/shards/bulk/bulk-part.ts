/** One shard's puts of a bulk batch that spans shards. */
import {
  emptyBytes,
  latin1FromBytes,
  ok,
  refused,
  type Result,
  type Work,
} from "@pyralog/chain/base";
import {
  bool,
  embedded,
  etcd,
  message,
  safeUint64s,
  type MessageValue,
} from "@pyralog/chain/codec";
import { checkPut, ClusterError, keysPerStep, put, storedRules, touchedKeys } from "#cluster/mvcc";
import { isWritable } from "../commit/is-writable.ts";
import type { Decision } from "../commit/messages.ts";
import { leaseLocksOf, type Locks, type Part } from "../commit/part.ts";
import type { ShardHost } from "../shard-part.ts";
import { markWire, type BulkMarks } from "./bulk-marks.ts";

export const bulkPartWire = message("pyralog.shards.BulkPart", {
  batch: embedded(1, etcd.bulkBatchWire),
  /** Each put's place in the whole batch. */
  subs: safeUint64s(2),
  /** The proposer knows that the batch before this one is written. */
  isNextBatch: bool(3),
});

export class BulkPart implements Part {
  readonly #host: ShardHost;
  readonly #marks: BulkMarks;
  readonly #body: MessageValue<typeof bulkPartWire>;

  constructor({ host, marks }: { host: ShardHost; marks: BulkMarks }, body: Uint8Array) {
    this.#host = host;
    this.#marks = marks;
    this.#body = bulkPartWire.decode(body, storedRules);
  }

  locks(): Locks {
    const request = { bulkBatch: this.#body.batch };
    return { reads: leaseLocksOf(request), writes: [...touchedKeys(request)] };
  }

  /**
   * Votes with this shard's mark.
   * @yields between its checks
   */
  *vote(): Work<Result<Uint8Array, ClusterError>> {
    const { batch: bulkBatch } = this.#body;
    const { keyspace, refusalOf, replicas } = this.#host;
    const mark = this.#marks.get(bulkBatch.client);
    if (mark === undefined) return refused(new ClusterError("BULK_CLIENT_OLD"));
    if (mark.sequence >= bulkBatch.sequence) return ok(markWire.encode(mark));
    yield* this.#host.prepareCheck({ bulkBatch });
    let error = refusalOf({ bulkBatch }) ?? replicas.routes.checkLocal({ bulkBatch }, "write");
    yield;
    for (const one of bulkBatch.puts) error ??= checkPut(keyspace, { ...noPut, ...one });
    return error === undefined ? ok(markWire.encode(mark)) : refused(error);
  }

  /** The verdict is empty if the batch is new, and otherwise the client's mark. */
  decide(votes: readonly Uint8Array[]): Result<Uint8Array, ClusterError> {
    const { batch, isNextBatch } = this.#body;
    const marks = votes.map((vote) => markWire.decode(vote));
    const later = marks.find(({ sequence }) => sequence >= batch.sequence);
    if (later !== undefined) return ok(markWire.encode(later));
    const isNext = isNextBatch || marks.some(({ sequence }) => sequence + 1n === batch.sequence);
    return isNext ? ok(emptyBytes) : refused(new ClusterError("BULK_BATCH_MISSING"));
  }

  *commit({ revision, verdict }: Decision): Work<void> {
    if (verdict.length > 0) return;
    const { keyspace } = this.#host;
    const { batch, subs } = this.#body;
    for (const [index, one] of batch.puts.entries()) {
      keyspace.versions.writeAt({ main: revision, sub: subs[index] ?? 0 });
      const key = latin1FromBytes(one.key);
      if (isWritable(this.#host, { key, revision })) put(keyspace, { ...noPut, ...one });
      if ((index + 1) % keysPerStep === 0) yield;
    }
    this.#marks.raise({ client: batch.client, sequence: batch.sequence, revision });
  }
}

const noPut = etcd.putRequestWire.empty();

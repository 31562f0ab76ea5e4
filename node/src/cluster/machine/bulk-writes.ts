/**
 * Applies batches of ordinary puts, one revision per batch. A client numbers its batches
 * consecutively, and the last number per client is stored, so a resent batch has no effect. If
 * there are too many clients, those with the lowest ids (usually the oldest) are dropped for good.
 */
import {
  bigEndian,
  concatBytes,
  fromBigEndian,
  ok,
  refused,
  type Result,
  type Work,
} from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import {
  ClusterError,
  nameFromSpan,
  type Answer,
  type Keyspace,
  type MachineStore,
} from "#cluster/mvcc";

/** These limits keep one batch to a few milliseconds. */
export const bulkLimits = { putsMax: 4096, clientsMax: 10_000, clientsForgotten: 1_000 } as const;

const prefix = "bulk/";
const forgottenName = "bulk-forgotten";
const numberBytes = 8;

/** The checks that do not depend on the state. */
export function checkBulkBatch(given: etcd.BulkBatch): ClusterError | undefined {
  const batch = etcd.PackedBatch.from(given);
  const { count, sequence } = batch;
  if (sequence === 0n) return new ClusterError("BULK_BATCH_MISSING");
  if (count > bulkLimits.putsMax) return new ClusterError("OPERATIONS_TOO_MANY");
  const keys = new Set<string>();
  for (let put = 0; put < count; put++) keys.add(nameFromSpan(batch.key(put)));
  if (count === 0 || keys.has("")) return new ClusterError("KEY_EMPTY");
  return keys.size < count ? new ClusterError("KEY_DUPLICATE") : undefined;
}

interface Mark {
  readonly sequence: bigint;
  readonly revision: number;
}

export class BulkWrites {
  readonly #store: MachineStore;
  readonly #keyspace: Keyspace;
  /** Counted lazily, when the first new client arrives. */
  #clients: number | undefined;

  constructor(parts: { readonly store: MachineStore; readonly keyspace: Keyspace }) {
    this.#store = parts.store;
    this.#keyspace = parts.keyspace;
  }

  /** @yields while it waits for the engine */
  *apply(given: etcd.BulkBatch): Work<Result<Answer, ClusterError>> {
    const batch = etcd.PackedBatch.from(given);
    const { client, sequence } = batch;
    const markName = nameOf(client);
    const mark = this.#markOf(markName);
    if (mark === undefined && client <= this.#forgotten) {
      return refused(new ClusterError("BULK_CLIENT_OLD"));
    }
    if (mark !== undefined && sequence <= mark.sequence) {
      return ok({ kind: "bulkBatch", writtenAt: mark.revision });
    }
    if (sequence !== (mark?.sequence ?? 0n) + 1n) {
      return refused(new ClusterError("BULK_BATCH_MISSING"));
    }
    const { versions, leases } = this.#keyspace;
    for (const lease of batch.leases.values()) {
      if (leases.get(lease) === undefined) return refused(new ClusterError("LEASE_NOT_FOUND"));
    }
    yield* this.#write(batch);
    const revision = versions.next;
    if (mark === undefined) this.#admit();
    this.#store.set(markName, encodeMark({ sequence, revision }));
    return ok({ kind: "bulkBatch", writtenAt: revision });
  }

  *#write(batch: etcd.PackedBatch): Work<void> {
    const { versions, leases } = this.#keyspace;
    const { count, leases: leased } = batch;
    for (let put = 0; put < count; put++) {
      const key = batch.key(put);
      const name = nameFromSpan(key);
      const lease = leased.size === 0 ? 0n : (leased.get(put) ?? 0n);
      versions.put(name, { key, value: batch.value(put), lease });
      leases.attach(name, lease);
      if (versions.cache.isPauseDue()) yield;
    }
  }

  #markOf(name: string): Mark | undefined {
    const mark = this.#store.get(name);
    if (mark === undefined) return undefined;
    return {
      sequence: fromBigEndian(mark.subarray(0, numberBytes)),
      revision: Number(fromBigEndian(mark.subarray(numberBytes))),
    };
  }

  /** Clients with ids up to this one may have been dropped, so their last batch is unknown. */
  get #forgotten(): bigint {
    const client = this.#store.get(forgottenName);
    return client === undefined ? 0n : fromBigEndian(client);
  }

  /** Makes room for another client. */
  #admit(): void {
    this.#clients ??= this.#store.scan(prefix).length;
    this.#clients++;
    if (this.#clients <= bulkLimits.clientsMax) return;
    const lowest = this.#store.scan(prefix).slice(0, bulkLimits.clientsForgotten);
    for (const [name] of lowest) {
      this.#store.delete(name);
      const client = BigInt(`0x${name.slice(prefix.length)}`);
      this.#store.set(forgottenName, bigEndian(client, numberBytes));
    }
    this.#clients -= lowest.length;
  }
}

/** The names sort by client id. */
function nameOf(client: bigint): string {
  return prefix + client.toString(16).padStart(2 * numberBytes, "0");
}

function encodeMark({ sequence, revision }: Mark): Uint8Array {
  return concatBytes([bigEndian(sequence, numberBytes), bigEndian(BigInt(revision), numberBytes)]);
}

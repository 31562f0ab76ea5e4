/**
 * The last batch that each bulk client is known to have written, on any shard. Batches are atomic
 * and in order, so all earlier ones are written too. A move hands the marks to its target, and so a
 * key's shard knows every batch that wrote the key. If there are too many clients, those with the
 * lowest ids (usually the oldest) are dropped for good.
 */
import { bigEndian, concatBytes, fromBigEndian } from "@pyralog/chain/base";
import { message, repeated, safeUint64, uint64, type MessageValue } from "@pyralog/chain/codec";
import { storedRules, type MachineStore } from "#cluster/mvcc";

/** These limits keep one batch to a few milliseconds. */
export const bulkLimits = { putsMax: 4096, clientsMax: 10_000, clientsForgotten: 1_000 } as const;

export const markWire = message("pyralog.shards.BulkMark", {
  client: uint64(1),
  sequence: uint64(2),
  revision: safeUint64(3),
});
export type BulkMark = MessageValue<typeof markWire>;

const marksWire = message("pyralog.shards.BulkMarks", {
  marks: repeated(1, markWire),
  forgotten: uint64(2),
});

const prefix = "bulk/";
const forgottenName = "bulk-forgotten";
const numberBytes = 8;

export class BulkMarks {
  readonly #store: MachineStore;
  /** Counted lazily, when the first new client arrives. */
  #clients: number | undefined;

  constructor(store: MachineStore) {
    this.#store = store;
  }

  /** Sequence zero for a new client; undefined for one that may have been dropped. */
  get(client: bigint): BulkMark | undefined {
    const mark = this.#store.get(nameOf(client));
    if (mark !== undefined) return decodeMark(client, mark);
    return client <= this.#forgotten ? undefined : { client, sequence: 0n, revision: 0 };
  }

  /** Ignores a mark that is behind. */
  raise({ client, sequence, revision }: BulkMark): void {
    const known = this.get(client)?.sequence ?? 0n;
    if (sequence <= known) return;
    if (known === 0n) this.#admit();
    const numbers = [sequence, BigInt(revision)].map((number) => bigEndian(number, numberBytes));
    this.#store.set(nameOf(client), concatBytes(numbers));
  }

  /** For `merge` on another shard. */
  encode(): Uint8Array {
    const marks = this.#store.scan(prefix).map(([name, mark]) => decodeMark(clientOf(name), mark));
    return marksWire.encode({ marks, forgotten: this.#forgotten }).slice();
  }

  /** A client that either shard has dropped is dropped, since its last batch is unknown. */
  merge(encoded: Uint8Array): void {
    const { marks, forgotten } = marksWire.decode(encoded, storedRules);
    const given = new Set(marks.map(({ client }) => client));
    for (const mark of marks) if (this.get(mark.client) !== undefined) this.raise(mark);
    for (const [name] of this.#store.scan(prefix)) {
      if (clientOf(name) <= forgotten && !given.has(clientOf(name))) this.#store.delete(name);
    }
    this.#forget(forgotten);
    this.#clients = undefined;
  }

  /** Clients with ids up to this one may have been dropped, so their last batch is unknown. */
  get #forgotten(): bigint {
    const client = this.#store.get(forgottenName);
    return client === undefined ? 0n : fromBigEndian(client);
  }

  #forget(client: bigint): void {
    if (client > this.#forgotten) this.#store.set(forgottenName, bigEndian(client, numberBytes));
  }

  /** Makes room for another client. */
  #admit(): void {
    this.#clients ??= this.#store.scan(prefix).length;
    this.#clients++;
    if (this.#clients <= bulkLimits.clientsMax) return;
    const lowest = this.#store.scan(prefix).slice(0, bulkLimits.clientsForgotten);
    for (const [name] of lowest) {
      this.#store.delete(name);
      this.#forget(clientOf(name));
    }
    this.#clients -= lowest.length;
  }
}

/** The names sort by client id. */
function nameOf(client: bigint): string {
  return prefix + client.toString(16).padStart(2 * numberBytes, "0");
}

function clientOf(name: string): bigint {
  return BigInt(`0x${name.slice(prefix.length)}`);
}

function decodeMark(client: bigint, mark: Uint8Array): BulkMark {
  const sequence = fromBigEndian(mark.subarray(0, numberBytes));
  return { client, sequence, revision: Number(fromBigEndian(mark.subarray(numberBytes))) };
}

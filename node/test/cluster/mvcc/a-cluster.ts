import { bytesFromText, hexFromBytes, bytesFromHex, textFromBytes } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { KeyValueMachine } from "#cluster/machine";
import { kindOfEntry, type ClusterErrorCode, type Outcome, type Watcher } from "#cluster/mvcc";
import type { TableWrite } from "#ports";

type Request = Partial<etcd.InternalRaftRequest>;

export class Cluster {
  machine: KeyValueMachine;
  readonly #engine = new Map<string, Uint8Array>();
  /** The log since the last checkpoint, which is replayed after a crash. */
  #log: { readonly index: number; readonly request: etcd.InternalRaftRequest }[] = [];
  #index = 0;

  readonly #cacheBytes: number;

  /** By default the cache holds a few small pages, so that every test also reads the engine. */
  constructor({ cacheBytes = 4096 } = {}) {
    this.#cacheBytes = cacheBytes;
    this.machine = this.#open();
  }

  /** The outcome, or the code of the refusal. */
  tell(request: Request): Outcome | ClusterErrorCode {
    this.#index++;
    const entry = {
      index: this.#index,
      request: { ...etcd.internalRaftRequestWire.empty(), ...request },
    };
    this.#log.push(entry);
    const answer = this.machine.apply(entry);
    // A driver cleans between entries, and seldom all at once.
    this.machine.clean(256);
    return answer.kind === "refused" ? answer.error.code : answer.value;
  }

  /** For requests that a test expects to succeed. */
  do<Kind extends Outcome["kind"]>(
    kind: Kind,
    request: Request,
  ): Extract<Outcome, { readonly kind: Kind }> {
    const outcome = this.tell(request);
    if (isKind(outcome, kind)) return outcome;
    throw new Error(`expected ${kind}, got ${JSON.stringify(outcome, (_, part) => String(part))}`);
  }

  /** Writes a checkpoint as a driver does. */
  save(): void {
    const { ahead, writes, saved, index } = this.machine.takeChanges();
    this.write(ahead);
    this.write(writes);
    saved();
    this.#log = this.#log.filter((entry) => entry.index > index);
  }

  /** Straight into the engine, as a restore does. */
  write(writes: Iterable<TableWrite>): void {
    for (const { key, value } of writes) {
      if (value === undefined) this.#engine.delete(hexFromBytes(key));
      else this.#engine.set(hexFromBytes(key), value);
    }
  }

  /** Restarts from the last checkpoint and the log, as after a power cut. */
  restart(): void {
    this.machine = this.#open();
    for (const entry of this.entries()) this.machine.load(entry);
    this.machine.loaded();
    for (const entry of this.#log) this.machine.apply(entry);
  }

  /** The engine's entries, in key order. */
  entries(): readonly (readonly [Uint8Array, Uint8Array])[] {
    return [...this.#engine]
      .toSorted(([one], [other]) => (one < other ? -1 : 1))
      .map(([key, value]) => [bytesFromHex(key), value]);
  }

  /** Without the index. */
  primaryEntries(): ReturnType<Cluster["entries"]> {
    return this.entries().filter(([key]) => kindOfEntry(key) !== "index");
  }

  /** Installs another cluster's table, as a lagging member installs a snapshot. */
  takeSnapshot(other: Cluster): void {
    this.#engine.clear();
    for (const [key, value] of other.entries()) this.#engine.set(hexFromBytes(key), value);
    this.#log = [];
    const before = this.machine;
    this.machine = this.#open();
    for (const entry of this.entries()) this.machine.load(entry);
    this.machine.loaded();
    this.machine.succeed(before);
    this.#index = this.machine.appliedIndex;
  }

  #open(): KeyValueMachine {
    const committed = {
      getSync: (key: Uint8Array) => this.#engine.get(hexFromBytes(key)),
      scanSync: ({ from, to, limit }) => {
        const [first, end] = [hexFromBytes(from), hexFromBytes(to)];
        const keys = [...this.#engine.keys()].filter((key) => key >= first && key < end);
        const run = keys.toSorted((one, other) => (one < other ? -1 : 1)).slice(0, limit);
        return run.map((key) => [bytesFromHex(key), this.#engine.get(key)]);
      },
    };
    return new KeyValueMachine({ committed, cacheBytes: this.#cacheBytes });
  }
}

function isKind<Kind extends Outcome["kind"]>(
  outcome: Outcome | ClusterErrorCode,
  kind: Kind,
): outcome is Extract<Outcome, { readonly kind: Kind }> {
  return typeof outcome === "object" && outcome.kind === kind;
}

const text = bytesFromText;

/** `a=1`, or the key alone. */
export const aPut = (
  written: string,
  more: Partial<etcd.PutRequest> = {},
): { readonly put: etcd.PutRequest } => {
  const [key = "", value = ""] = written.split("=");
  return { put: { ...etcd.putRequestWire.empty(), key: text(key), value: text(value), ...more } };
};

/** One key, or a key and the end of the range. */
type Keys = string | readonly [string, string];

function bytesOf(keys: Keys): { readonly key: Uint8Array; readonly rangeEnd: Uint8Array } {
  const [key, rangeEnd] = typeof keys === "string" ? [keys, ""] : keys;
  return { key: text(key), rangeEnd: text(rangeEnd) };
}

export const aDelete = (
  keys: Keys,
  prevKv = false,
): { readonly deleteRange: etcd.DeleteRangeRequest } => ({
  deleteRange: { ...bytesOf(keys), prevKv },
});

export const aRange = (keys: Keys, more: Partial<etcd.RangeRequest> = {}): etcd.RangeRequest => ({
  ...etcd.rangeRequestWire.empty(),
  ...bytesOf(keys),
  ...more,
});

export const anOperation = (operation: Partial<etcd.RequestOp>): etcd.RequestOp => ({
  ...etcd.requestOpWire.empty(),
  ...operation,
});

export const putInside = (written: string): etcd.RequestOp =>
  anOperation({ requestPut: aPut(written).put });

export const deleteInside = (keys: Keys): etcd.RequestOp =>
  anOperation({ requestDeleteRange: aDelete(keys).deleteRange });

export const rangeInside = (key: string, more: Partial<etcd.RangeRequest> = {}): etcd.RequestOp =>
  anOperation({ requestRange: aRange(key, more) });

export const txnInside = (request: Partial<etcd.TxnRequest>): etcd.RequestOp =>
  anOperation({ requestTxn: aTxn(request).txn });

export const aTxn = (request: Partial<etcd.TxnRequest>): { readonly txn: etcd.TxnRequest } => ({
  txn: { ...etcd.txnRequestWire.empty(), ...request },
});

export const aCompaction = (revision: number): { readonly compaction: etcd.CompactionRequest } => ({
  compaction: { revision: BigInt(revision), physical: false },
});

export const aCompare = (key: string, compare: Partial<etcd.Compare>): etcd.Compare => ({
  ...etcd.compareWire.empty(),
  key: text(key),
  ...compare,
});

export const aGrant = (id: number, ttl = 60): { readonly leaseGrant: etcd.LeaseGrantRequest } => ({
  leaseGrant: { id: BigInt(id), ttl: BigInt(ttl) },
});

export const aWatch = (
  keys: Keys,
  more: Partial<etcd.WatchCreateRequest> = {},
): etcd.WatchCreateRequest => ({
  ...etcd.watchCreateRequestWire.empty(),
  ...bytesOf(keys),
  ...more,
});

/** Takes all of a watch's pending batches. */
export function taken(watcher: Watcher, bytesMax = 1): readonly (readonly etcd.Event[])[] {
  const batches: (readonly etcd.Event[])[] = [];
  for (let batch = watcher.take(bytesMax); batch !== undefined; batch = watcher.take(bytesMax)) {
    if (batch.kind === "compacted") throw new Error(`compacted at ${batch.compactRevision}`);
    batches.push(batch.events);
  }
  return batches;
}

/** `a=1@2`: key, value and revision. */
export function told(record: etcd.KeyValue | undefined): string {
  if (record === undefined) return "nothing";
  return `${textFromBytes(record.key)}=${textFromBytes(record.value)}@${String(record.modRevision)}`;
}

/** The same for events, a deletion as `-a@3`. */
export function toldEvent({ type, kv }: etcd.Event): string {
  if (type === etcd.eventType.put || kv === undefined) return told(kv);
  return `-${textFromBytes(kv.key)}@${String(kv.modRevision)}`;
}

/** What a range finds, or the code of its refusal. */
export function found(cluster: Cluster, request: etcd.RangeRequest): readonly string[] | string {
  const answer = cluster.machine.range(request);
  return answer.kind === "refused" ? answer.error.code : answer.value.kvs.map((one) => told(one));
}

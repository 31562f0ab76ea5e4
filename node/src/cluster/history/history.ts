/** Applies the commands that enable a log and erase a key's history. */
import {
  bytesFromLatin1,
  concatBytes,
  emptyBytes,
  hexFromBytes,
  latin1FromBytes,
  ok,
  refused,
  type Result,
  type Work,
} from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { sha256 } from "@pyralog/chain/crypto";
import {
  authorOf,
  ClusterError,
  keysOfRange,
  writtenRanges,
  type Answer,
  type CommittedValues,
  type KeyRange,
} from "#cluster/mvcc";
import {
  describeRange,
  isOverlapping,
  rangeOfPrefix,
  type Host,
  type Routes,
} from "#cluster/replicas";
import { LeasedKeys } from "./leased-keys.ts";
import { historyLimits } from "./limits.ts";
import type { Log } from "./log.ts";
import { Logs } from "./logs.ts";
import { homeFrom } from "./table-names.ts";

interface Parts extends Host {
  readonly committed: CommittedValues;
  readonly routes: Routes;
  readonly identity: { readonly secretKey: Uint8Array | undefined };
}

type Refusal = ClusterError | undefined;

const nonceDomain = bytesFromLatin1("pyralog history nonce\n");

export class History {
  readonly logs: Logs;
  readonly #parts: Parts;
  readonly #leased: LeasedKeys;

  constructor(parts: Parts) {
    this.#parts = parts;
    this.logs = new Logs(parts);
    const { leases } = parts.keyspace;
    const keysMax = historyLimits.deletedKeysMax;
    this.#leased = new LeasedKeys({ leases, logs: this.logs, keysMax });
  }

  /** Otherwise each proposal needs a time and entropy. */
  get isEmpty(): boolean {
    return this.logs.all.length === 0;
  }

  /** For the quota. */
  get bytes(): number {
    let bytes = 0;
    for (const { stored } of this.logs.all) bytes += stored.bytes;
    return bytes;
  }

  get unsavedBytes(): number {
    return this.logs.context.table.unsavedBytes;
  }

  /** The logs of the keys that this cluster serves. */
  served(): readonly Log[] {
    return this.logs.all.filter((log) => this.#serves(log));
  }

  /** The log of a key, or of its prefix. */
  find(key: string): Result<Log, ClusterError> {
    const log = this.logs.holding(key);
    if (log !== undefined && this.#serves(log)) return ok(log);
    const { shards } = this.#parts.routes;
    if (shards.isUnified && !shards.owns(pointOf(key))) {
      return refused(new ClusterError("REPLICA_MOVING"));
    }
    return refused(shards.checkReceived([pointOf(key)]) ?? new ClusterError("HISTORY_NOT_FOUND"));
  }

  /** Whether the leader must propose an empty command. An import waits while space is short. */
  hasWork({ mayGrow }: { readonly mayGrow: boolean }): boolean {
    return this.logs.all.some(({ revertedTo }) => revertedTo > 0) || !!this.#nextToWork(mayGrow);
  }

  /**
   * Does the long part of `refusalOf` ahead, also for the parts of a height. Changes no result.
   * @yields between batches of keys
   */
  *prepare(request: Partial<etcd.InternalRaftRequest>): Work<void> {
    if (this.isEmpty) return;
    yield* this.#leased.prepare(request.chainHeight?.parts ?? [request]);
  }

  refusalOf(request: etcd.InternalRaftRequest): Refusal {
    if (this.isEmpty) return undefined;
    return this.#checkDeletions(request) ?? this.#leased.refusalOf(request);
  }

  /** Counts both branches of a transaction. */
  #checkDeletions({ deleteRange, txn }: etcd.InternalRaftRequest): Refusal {
    if ((deleteRange ?? txn) === undefined) return undefined;
    let count = 0;
    for (const { from, to } of writtenRanges({ deleteRange, txn })) {
      if (to === pointOf(from).to) continue;
      for (const { range } of this.logs.overlapping({ from, to })) {
        const end = to < range.to ? to : range.to;
        const logged = { from: from > range.from ? from : range.from, to: end };
        count += this.logs.context.versions.count(logged);
      }
    }
    const { deletedKeysMax } = historyLimits;
    if (count <= deletedKeysMax) return undefined;
    const detail = `${count}; delete them in ranges of at most ${deletedKeysMax}`;
    return new ClusterError("HISTORY_DELETION_LARGE", detail);
  }

  /** Call before each entry. */
  begin(entry: etcd.InternalRaftRequest): void {
    if (this.isEmpty && entry.history === undefined) return;
    const { context, all } = this.logs;
    context.stamp = entry;
    context.versions.author = authorOf("client", { user: entry.header?.username ?? entry.forUser });
    if (entry.id === 0n) return;
    for (const log of all) if (log.revertedTo > 0) log.logReverted();
  }

  /** @yields between batches of keys */
  *apply({ enable, erase }: etcd.HistoryCommand): Work<Result<Answer, ClusterError>> {
    if (erase !== undefined) return yield* this.#erase(erase.key);
    const error =
      enable && (this.#checkEnable(enable.prefix) ?? (yield* this.#checkLeases(enable.prefix)));
    if (error !== undefined) return refused(error);
    const log = enable ? this.#enable(enable.prefix) : this.#nextToWork(true);
    if (log?.state.erasures.length === 0) yield* log.importMore();
    else log?.eraseMore();
    return ok({ kind: "nothing" });
  }

  #nextToWork(mayGrow: boolean): Log | undefined {
    // A source must end its erasures before its log is copied.
    const erasing = this.logs.all.find(({ state }) => state.erasures.length > 0);
    if (erasing !== undefined || !mayGrow) return erasing;
    return this.logs.all.find((log) => log.state.importing !== undefined && this.#serves(log));
  }

  #serves(log: Log): boolean {
    return !log.isArriving && this.#parts.routes.shards.owns(log.range);
  }

  #checkEnable(encoded: Uint8Array): Refusal {
    const { prefixBytesMax, logsMax } = historyLimits;
    if (encoded.length === 0 || encoded.length > prefixBytesMax) {
      return new ClusterError("HISTORY_INVALID", `a prefix has 1 to ${prefixBytesMax} bytes`);
    }
    const prefix = latin1FromBytes(encoded);
    const range = rangeOfPrefix(prefix);
    const error = this.#checkShard(range);
    const [other] = this.logs.overlapping(range);
    if (error !== undefined || other?.prefix === prefix) return error;
    if (other !== undefined)
      return new ClusterError("HISTORY_OVERLAPS", describeRange(other.range));
    if (this.logs.all.length >= logsMax) {
      return new ClusterError(
        "HISTORY_INVALID",
        `a cluster or shard keeps ${logsMax} logs at most`,
      );
    }
    const read = { range: { ...etcd.rangeRequestWire.empty(), ...keysOfRange(range) } };
    if (this.#parts.routes.checkLocal(read, "read") === undefined) return undefined;
    const detail = `another cluster has keys of ${describeRange(range)}; enable the history there`;
    return new ClusterError("HISTORY_INVALID", detail);
  }

  *#checkLeases(encoded: Uint8Array): Work<Refusal> {
    const prefix = latin1FromBytes(encoded);
    if (this.logs.holding(prefix) !== undefined) return undefined;
    return yield* this.#leased.checkRange(rangeOfPrefix(prefix));
  }

  #checkShard(range: KeyRange): Refusal {
    const { shards } = this.#parts.routes;
    if (!shards.isSharded) return undefined;
    if (!shards.isUnified) {
      const detail = "a history needs a shard map in which all shards are added and upgraded";
      return new ClusterError("HISTORY_INVALID", detail);
    }
    const names = new Set(shards.piecesOf(range).map(({ shard }) => shard.name));
    if (names.size > 1) {
      const detail = `${describeRange(range)} is on ${[...names].join(", ")}`;
      return new ClusterError("HISTORY_SPLIT", `${detail}; run shard move to put it on one`);
    }
    if (!shards.owns(range)) return new ClusterError("REPLICA_MOVING");
    return this.#checkResting(range) ?? shards.checkReceived([range]) ?? shards.checkHeard();
  }

  #checkResting(range: KeyRange): Refusal {
    const { movingRange } = this.#parts.routes.shards;
    if (movingRange === undefined || !isOverlapping(movingRange, range)) return undefined;
    return new ClusterError("SHARD_BUSY", `${describeRange(movingRange)} is moving; try again`);
  }

  /** Enabling a log again changes nothing. */
  #enable(prefix: Uint8Array): Log {
    const { logs } = this;
    const { stamp, versions } = logs.context;
    const key = latin1FromBytes(prefix);
    const known = logs.holding(key);
    if (known !== undefined) return known;
    const secret = sha256(stamp.entropy);
    const nonce = sha256(
      concatBytes([nonceDomain, this.#parts.identity.secretKey ?? secret, prefix]),
    );
    const state = { prefix, nonce, secret, timeMs: 0, importing: { key }, erasures: [] };
    const home = homeFrom(`${hexFromBytes(nonce)} ${stamp.proposedAtMs}`);
    const log = logs.add({ state, home, isArriving: false });
    const { revision, author } = versions;
    log.append({ kind: "enable", key, revision, value: emptyBytes, author });
    return log;
  }

  /**
   * A record that stayed could no longer be compared with its entry, so it is deleted.
   * @yields as the deletion does
   */
  *#erase(encoded: Uint8Array): Work<Result<Answer, ClusterError>> {
    const key = latin1FromBytes(encoded);
    const found = this.find(key);
    if (found.kind === "refused") return found;
    const log = found.value;
    const { versions } = this.logs.context;
    const request = { deleteRange: { key: encoded, rangeEnd: emptyBytes, prevKv: false } };
    const isDeleted = (versions.history(key)?.count ?? 0) > 0;
    const error = this.#checkErase(log, { key, isDeleted }) ?? this.#parts.refusalOf(request);
    if (error !== undefined) return refused(error);
    const deletion = isDeleted ? yield* this.#parts.answer(request) : undefined;
    if (deletion?.kind === "refused") return deletion;
    const revision = isDeleted ? versions.next : versions.revision;
    const index = log.erase({ key, revision, author: versions.author });
    log.eraseMore();
    const value = etcd.historyErasureWire.encode({ index, isDeleted, ...this.#leftOf(key) });
    return ok({ kind: "replica", value });
  }

  /** Watches may not have read the store's old versions yet, so only a compaction removes those. */
  #leftOf(key: string): Pick<etcd.HistoryErasure, "compactRevision" | "isReplicated"> {
    const { versions } = this.logs.context;
    const last = versions.history(key)?.newest?.main ?? 0;
    const compactRevision = last > versions.compactRevision ? last : 0;
    return { compactRevision, isReplicated: this.#parts.routes.holderOf(key) !== undefined };
  }

  #checkErase(log: Log, { key, isDeleted }: { key: string; isDeleted: boolean }): Refusal {
    if (!isDeleted && !log.has(key)) return new ClusterError("HISTORY_KEY_UNKNOWN");
    const isFull = log.state.erasures.length >= historyLimits.erasuresMax;
    return isFull ? new ClusterError("REQUESTS_TOO_MANY") : this.#checkResting(log.range);
  }
}

function pointOf(key: string): KeyRange {
  return { from: key, to: `${key}\0` };
}

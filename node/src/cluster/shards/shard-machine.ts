/** Gives each `shardEntry` of the log to the part that its topic names. */
import { ok, refused, type Result, type Work } from "@pyralog/chain/base";
import type { etcd } from "@pyralog/chain/codec";
import { ClusterError, type Answer, type Watches } from "#cluster/mvcc";
import { BulkMarks } from "./bulk/bulk-marks.ts";
import { BulkPart } from "./bulk/bulk-part.ts";
import { Commits } from "./commit/commits.ts";
import { Moves } from "./moves/moves.ts";
import { partKind } from "./commit/part.ts";
import { SharedLeases } from "./leases/shared-leases.ts";
import { reservationEnded, Reservations } from "./reservations.ts";
import type { ShardHost, ShardPart } from "./shard-part.ts";

export class ShardMachine {
  readonly reservations: Reservations;
  readonly commits: Commits;
  readonly moves: Moves;
  readonly leases: SharedLeases;
  readonly bulkMarks: BulkMarks;
  readonly #host: ShardHost;
  readonly #watches: () => Watches;
  readonly #parts = new Map<string, ShardPart>();

  constructor(given: Omit<ShardHost, "reservations">, watches: () => Watches) {
    this.#watches = watches;
    this.reservations = new Reservations(() => {
      watches().wakeHeld();
      given.replicas.onChange(reservationEnded);
    });
    this.holdWatches();
    const host = { ...given, reservations: this.reservations };
    this.#host = host;
    this.commits = new Commits(host);
    this.#parts.set("commit", this.commits);
    this.leases = new SharedLeases(host, this.commits);
    this.#parts.set("leases", this.leases);
    const marks = new BulkMarks(host.store);
    this.bulkMarks = marks;
    this.moves = new Moves(host, { marks, leases: this.leases });
    this.#parts.set("moves", this.moves);
    this.commits.register(partKind.bulkBatch, (body) => new BulkPart({ host, marks }, body));
  }

  /** Makes the machine's watches wait at this machine's reservations. */
  holdWatches(): void {
    this.#watches().holdOf = (range) => this.reservations.lowestIn(range);
  }

  loaded(): void {
    for (const part of this.#parts.values()) part.loaded?.();
  }

  /** Call before the notes are taken. */
  save(): void {
    for (const part of this.#parts.values()) part.save?.();
  }

  /** @yields as the part does */
  *apply(entry: etcd.InternalRaftRequest): Work<Result<Answer, ClusterError>> {
    const { shardEntry } = entry;
    // The proposer has a newer map, which is about to arrive.
    if (!this.#host.replicas.routes.shards.isUnified) {
      return refused(new ClusterError("REPLICA_MOVING"));
    }
    const part = shardEntry && this.#parts.get(shardEntry.topic);
    if (shardEntry === undefined || part === undefined) {
      return refused(new ClusterError("REPLICA_PEER_INVALID"));
    }
    const result = yield* part.apply(shardEntry.body, entry);
    return result.kind === "ok" ? ok({ kind: "replica", value: result.value }) : result;
  }
}

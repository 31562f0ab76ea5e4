/** Deletes one shard's keys of a lease, and the lease, at the revision of all its shards. */
import { ok, refused, type Result, type Work } from "@pyralog/chain/base";
import {
  ClusterError,
  keysPerStep,
  leaseAuthor,
  sharingOf,
  storedRules,
  type KeyRange,
} from "#cluster/mvcc";
import type { Decision } from "../commit/messages.ts";
import { leaseLock, type Locks, type Part } from "../commit/part.ts";
import type { ShardHost } from "../shard-part.ts";
import { placeOf } from "./host.ts";
import { checkSettled, checkUse, deleteIn, keysIn, rangesOf, removeLease } from "./lease-keys.ts";
import { sharedLeaseLimits } from "./limits.ts";
import { revokePartWire, revokeVoteWire, type LeaseRecord } from "./messages.ts";

export class RevokePart implements Part {
  readonly #host: ShardHost;
  readonly #lease: LeaseRecord;
  readonly #user: string;

  constructor(host: ShardHost, body: Uint8Array) {
    this.#host = host;
    ({ lease: this.#lease, user: this.#user } = revokePartWire.decode(body, storedRules));
  }

  locks(): Locks {
    const { id } = this.#lease;
    const ranges = this.#ranges();
    const keys: KeyRange[] = [];
    for (const range of ranges) {
      for (const key of keysIn(this.#host, { id, range })) {
        if (keys.push({ from: key, to: `${key}\0` }) > sharedLeaseLimits.lockedKeysMax) {
          return { reads: [], writes: [leaseLock(id), ...ranges] };
        }
      }
    }
    return { reads: [], writes: [leaseLock(id), ...keys] };
  }

  *vote(): Work<Result<Uint8Array, ClusterError>> {
    const { id } = this.#lease;
    // The lease's lock keeps further keys from it, so this check is final.
    const use = { id, user: this.#isHeld ? this.#user : "", kind: "write" } as const;
    const error = this.#checkHome() ?? checkSettled(this.#host, id) ?? checkUse(this.#host, use);
    if (error !== undefined) return refused(error);
    const runs = [];
    for (const range of this.#ranges()) {
      let count = 0;
      for (const _ of keysIn(this.#host, { id, range })) if (++count % keysPerStep === 0) yield;
      runs.push({ first: range.from, count });
    }
    return ok(revokeVoteWire.encode({ mapVersion: placeOf(this.#host).mapVersion, runs }));
  }

  /** The verdict has all runs in the order of their keys. */
  decide(encoded: readonly Uint8Array[]): Result<Uint8Array, ClusterError> {
    const votes = encoded.map((vote) => revokeVoteWire.decode(vote, storedRules));
    const { mapVersion } = placeOf(this.#host);
    // Keys that moved between two votes may be in neither.
    if (votes.some((vote) => vote.mapVersion !== mapVersion)) {
      return refused(new ClusterError("LEASE_SHARED"));
    }
    const runs = votes
      .flatMap((vote) => vote.runs)
      .toSorted((a, b) => (a.first < b.first ? -1 : 1));
    return ok(revokeVoteWire.encode({ mapVersion, runs }));
  }

  *commit({ revision: main, verdict }: Decision): Work<void> {
    const { keyspace } = this.#host;
    const { id } = this.#lease;
    if (!this.#isHeld) return;
    const { runs } = revokeVoteWire.decode(verdict, storedRules);
    keyspace.versions.author = leaseAuthor(id, keyspace.versions.author.user);
    let used = 0;
    // A move of other keys may have split or joined this shard's ranges since the vote.
    for (const range of this.#ranges()) {
      const earlier = runs.filter(({ first }) => first <= range.from).slice(0, -1);
      const start = earlier.reduce((sum, { count }) => sum + count, 0);
      keyspace.versions.writeAt({ main, sub: Math.max(start, used) });
      yield* deleteIn(this.#host, { id, range });
      used = keyspace.versions.present.sub;
    }
    yield* removeLease(this.#host, id);
  }

  /** False if this shard lacks the lease, or has an older one of its own with the same id. */
  get #isHeld(): boolean {
    const { id, home } = this.#lease;
    const { self, shards } = placeOf(this.#host);
    const named = this.#host.keyspace.leases.get(id)?.sharing?.home ?? "";
    const isAdopted = named !== "" && !shards.includes(named) && home === shards[0];
    return home === self || home === named || isAdopted;
  }

  #ranges(): readonly KeyRange[] {
    return this.#isHeld ? rangesOf(this.#host, this.#lease.id) : [];
  }

  /** The home refuses if the coordinator has asked too few shards, or about an earlier lease. */
  #checkHome(): ClusterError | undefined {
    const { id, home, grantedAt, guests } = this.#lease;
    if (home !== placeOf(this.#host).self) return undefined;
    const lease = this.#host.keyspace.leases.get(id);
    if (lease?.grantedAt !== grantedAt) return new ClusterError("LEASE_NOT_FOUND");
    const isComplete = sharingOf(lease).guests.every((guest) => guests.includes(guest));
    return isComplete ? undefined : new ClusterError("LEASE_SHARED");
  }
}

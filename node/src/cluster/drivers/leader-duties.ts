/** Expires leases, compacts history older than an hour, and answers followers' requests. */
import { ClusterError, endless, LeaseClock } from "#cluster/mvcc";
import type { Clock } from "#ports";
import type { Group } from "./group.ts";
import { RevisionHistory } from "./revision-history.ts";
import { HistoryWorker } from "./history/history-worker.ts";
import { IdIssuer } from "./id-issuer.ts";
import { IndexBuilder } from "./index-builder.ts";
import { clusterLimits } from "./limits.ts";
import { LogReservations } from "./log-reservations.ts";
import type { Answer } from "./proposals.ts";
import type { Asked } from "./peer-requests.ts";
import type { SavedState } from "./saved-state.ts";

const { tickMs, electionTicks } = clusterLimits;
const leasesEveryMs = 500;
/** As in etcd, a learner may be promoted once it has this percentage of the log. */
const readyPercent = 90n;

export class LeaderDuties {
  readonly #group: Group;
  readonly #state: SavedState;
  readonly #clock: Clock;
  readonly #history = new RevisionHistory();
  readonly #indexes: IndexBuilder;
  readonly #logs: HistoryWorker;
  #leases: LeaseClock;
  #term = 0;
  #leasesMs = 0;
  #ids: { readonly term: number; readonly issuer: IdIssuer } | undefined;
  readonly #ending = new Map<bigint, Promise<Answer>>();

  constructor(parts: { readonly group: Group; readonly state: SavedState; readonly clock: Clock }) {
    this.#group = parts.group;
    this.#state = parts.state;
    this.#clock = parts.clock;
    this.#indexes = new IndexBuilder(parts);
    this.#logs = new HistoryWorker(parts);
    this.#leases = new LeaseClock(parts.state.machine.leases);
  }

  tick(): void {
    const { role, hardState } = this.#group.status;
    const now = this.#clock.monotonicMs();
    if (role !== "leader") {
      if (this.#term > 0) this.#resign();
      return;
    }
    if (this.#term !== hardState.term) this.#begin(hardState.term, now);
    this.#indexes.tick();
    this.#logs.tick();
    if (now - this.#leasesMs < leasesEveryMs) return;
    this.#leasesMs = now;
    this.#endLeases(now);
    const { revision, compactRevision, shards } = this.#state.machine;
    // Watches have yet to get the writes of a prepared transaction.
    const reserved = shards.reservations.lowestIn({ from: "", to: endless });
    const old = this.#history.compactTo(Math.min(revision, reserved - 1), now);
    if (old === undefined || old <= compactRevision) return;
    this.#order({ compaction: { revision: BigInt(old), physical: false } });
  }

  /** @throws ClusterError */
  async answer(asked: Asked): Promise<bigint> {
    const { keepAlive, timeToLive, promote, allocateIds } = asked;
    const { role, hardState } = this.#group.status;
    if (role !== "leader") throw new ClusterError("NOT_LEADER");
    // A request may arrive before a new leader's first tick.
    if (this.#term !== hardState.term) this.#begin(hardState.term, this.#clock.monotonicMs());
    if (keepAlive !== undefined) return this.#renew(keepAlive.lease);
    if (timeToLive !== undefined) {
      await this.#group.readAsLeader(this.#term);
      const now = this.#clock.monotonicMs();
      return BigInt(this.#leases.remaining(timeToLive.lease, now));
    }
    if (allocateIds !== undefined) return await this.#issuer().allocate(allocateIds);
    if (promote !== undefined) this.#assertReady(promote.member);
    return 0n;
  }

  #begin(term: number, now: number): void {
    this.#term = term;
    this.#leases.demote();
    this.#leases = new LeaseClock(this.#state.machine.leases);
    this.#leases.promote(now, tickMs * electionTicks);
  }

  #resign(): void {
    this.#term = 0;
    this.#leases.demote();
    this.#history.forget();
    this.#ending.clear();
  }

  /** The issuer of this term; ranges reserved in earlier terms are not reused. */
  #issuer(): IdIssuer {
    const { term } = this.#group.status.hardState;
    if (this.#ids?.term !== term) {
      const reservations = new LogReservations({ group: this.#group, term });
      this.#ids = { term, issuer: new IdIssuer({ reservations, clock: this.#clock }) };
    }
    return this.#ids.issuer;
  }

  #endLeases(now: number): void {
    for (const id of this.#leases.expired(now)) void this.#end(id);
    const checkpoints = this.#leases.checkpoints(now);
    if (checkpoints.length === 0) return;
    this.#order({ leaseCheckpoint: { checkpoints }, decidedAt: this.#state.machine.appliedIndex });
  }

  #end(id: bigint): Promise<Answer> {
    const begun = this.#ending.get(id);
    if (begun !== undefined) return begun;
    // A revocation and a new grant of the same id may be ahead of this entry in the log.
    const decidedAt = this.#state.machine.appliedIndex;
    const ending = this.#group.order({ leaseRevoke: { id }, decidedAt }).finally(() => {
      this.#ending.delete(id);
    });
    this.#ending.set(id, ending);
    return ending;
  }

  /** Proposes without waiting; after a failure, a later tick tries again. */
  #order(request: Parameters<Group["order"]>[0]): void {
    void this.#group.order(request);
  }

  async #renew(lease: bigint): Promise<bigint> {
    // Another leader may have expired the lease by now, or its grant may not be applied yet.
    await this.#group.readAsLeader(this.#term);
    const renewal = this.#leases.renew(lease, this.#clock.monotonicMs());
    if (renewal.kind === "refused") {
      if (renewal.error.code === "NOT_LEADER") throw renewal.error;
      // A missing lease is reported as a zero TTL, not as an error.
      return this.#awaitEnd(lease);
    }
    const { checkpoint, ttl } = renewal.value;
    if (checkpoint !== undefined) {
      unwrap(await this.#group.propose({ leaseCheckpoint: { checkpoints: [checkpoint] } }));
    }
    return BigInt(ttl);
  }

  /** A client that is told that a lease is gone must no longer find its keys. */
  async #awaitEnd(lease: bigint): Promise<bigint> {
    if (this.#state.machine.leases.get(lease) === undefined) return 0n;
    const answer = await this.#end(lease);
    if (answer.kind === "refused" && answer.error.code !== "LEASE_NOT_FOUND") throw answer.error;
    if (this.#state.machine.leases.expired.has(lease)) throw new ClusterError("LEASE_SHARED");
    return 0n;
  }

  #assertReady(member: number): void {
    const { progress, id } = this.#group.status;
    if (this.#state.members.get(member) === undefined) throw new ClusterError("MEMBER_NOT_FOUND");
    const matched = BigInt(progress.get(member)?.match ?? 0);
    const own = BigInt(progress.get(id)?.match ?? 0);
    if (matched * 100n < own * readyPercent) throw new ClusterError("LEARNER_NOT_READY");
  }
}

function unwrap(answer: Answer): void {
  if (answer.kind === "refused") throw answer.error;
}

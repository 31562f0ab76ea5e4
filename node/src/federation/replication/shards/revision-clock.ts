/** A node's Lamport clock: no response of this node goes back behind an earlier one. */
import type { ClusterBackend } from "#cluster/machine";
import { ClusterError } from "#cluster/mvcc";

type Member = Pick<ClusterBackend, "machine" | "propose">;

export class RevisionClock {
  readonly #member: Member;
  #observed = 0;
  #advancing: Promise<ClusterError | undefined> | undefined;

  constructor(member: Member) {
    this.#member = member;
  }

  /** The highest revision that this node knows of, on any shard; zero unless they are unified. */
  get floor(): number {
    const { replicas, revision } = this.#member.machine;
    return replicas.routes.shards.isUnified ? Math.max(this.#observed, revision) : 0;
  }

  /** The `revisionFloor` for an entry of this shard's log; zero if the shard is there already. */
  get entryFloor(): number {
    const { floor } = this;
    return floor > this.#member.machine.revision ? floor : 0;
  }

  /** Takes only revisions of this cluster's shards, never a client's or another cluster's. */
  observe(revision: number): void {
    if (revision > this.#observed) this.#observed = revision;
  }

  /**
   * Resolves once this member's revision is at least `revision`. Concurrent calls share an entry.
   * @throws ClusterError
   */
  async advance(revision: number): Promise<void> {
    this.observe(revision);
    while (this.#member.machine.revision < revision) {
      if (this.floor === 0) throw new ClusterError("REPLICA_MOVING");
      const error = await (this.#advancing ??= this.#propose());
      if (error !== undefined && this.#member.machine.revision < revision) throw error;
    }
  }

  async #propose(): Promise<ClusterError | undefined> {
    try {
      const answer = await this.#member.propose({ revisionFloor: this.floor });
      return answer.kind === "refused" ? answer.error : undefined;
    } finally {
      this.#advancing = undefined;
    }
  }
}

/** Serves coordinators on any member: waits for a part's locks, and reads its response. */
import {
  commitCommandWire,
  commitResultWire,
  KeyLocks,
  reservationEnded,
  type CommitResult,
  type Decision,
  type Locks,
  type PartBody,
} from "#cluster/shards";
import { ClusterError, storedRules } from "#cluster/mvcc";
import { replicaLimits } from "#cluster/replicas";
import type { ShardLinks } from "../shard-links.ts";
import type { CommitCall } from "./messages.ts";

/** A prepare or a decide. */
interface Locking {
  readonly id: number;
  readonly part: PartBody;
}

export class Participant {
  readonly #links: ShardLinks;
  /** Parts that have waited and are being proposed. Others would only be refused in the log. */
  readonly #claims = new KeyLocks();
  #claimed = 0;

  constructor(links: ShardLinks) {
    this.#links = links;
  }

  /** Returns an encoded `CommitResult`. @throws ClusterError */
  async serve(call: CommitCall): Promise<Uint8Array> {
    const command = commitCommandWire.decode(call.command, storedRules);
    const { value, revision } = await this.#apply(call, command.prepare ?? command.decide);
    const result = { ...commitResultWire.decode(value, storedRules), revision };
    const { part = command.decide?.part, decision = result.decision } = call.respond ?? {};
    if (call.respond === undefined || part === undefined || decision === undefined) {
      return commitResultWire.encode(result);
    }
    return commitResultWire.encode({ ...result, ...(await this.#respond(part, decision)) });
  }

  async #apply(
    { command, waitMs }: CommitCall,
    locking: Locking | undefined,
  ): ReturnType<ShardLinks["command"]> {
    const { parts } = this.#links;
    const endMs = parts.monotonicMs + waitMs;
    for (;;) {
      const release = locking && (await this.#turn(locking, endMs));
      const applied = await this.#links.command("commit", command).finally(release);
      const isLate = locking === undefined || parts.monotonicMs >= endMs;
      if (isLate || commitResultWire.decode(applied.value).code !== "KEY_LOCKED") return applied;
    }
  }

  /**
   * Waits until the part's locks are free. Without this check, the next part of the client that
   * has just ended one would follow that entry in the log, and overtake all who wait.
   * @throws ClusterError `KEY_LOCKED`
   */
  async #turn({ id, part }: Locking, endMs: number): Promise<(() => void) | undefined> {
    const { parts } = this.#links;
    for (let hasWaited = false; ; hasWaited = true) {
      const { commits } = parts.member.machine.shards;
      if (commits.prepared.withId(id) !== undefined) return undefined;
      if (!hasWaited && commits.prepared.size === 0 && this.#claims.isEmpty) return undefined;
      const locks = commits.open(part).locks();
      const error = commits.checkUnlocked(locks) ?? this.#checkClaims(locks);
      if (error === undefined) return hasWaited ? this.#claim(locks) : undefined;
      if (parts.monotonicMs >= endMs || parts.isClosed) throw error;
      await parts.changed(reservationEnded);
    }
  }

  #checkClaims({ reads, writes }: Locks): ClusterError | undefined {
    const isClaimed = [...reads, ...writes].some((range) => this.#claims.touches(range));
    return isClaimed ? new ClusterError("KEY_LOCKED", this.#links.shards.self?.name) : undefined;
  }

  #claim({ writes }: Locks): () => void {
    const claim = ++this.#claimed;
    this.#claims.hold(claim, writes);
    return () => {
      this.#claims.free(claim);
      this.#links.parts.wake(reservationEnded);
    };
  }

  /** The part is committed, so a failure must not look like its refusal. */
  async #respond(part: PartBody, decision: Decision): Promise<Partial<CommitResult>> {
    const { parts } = this.#links;
    try {
      const { commits } = parts.member.machine.shards;
      const encoded = await parts.inSlices(commits.respond(part, decision));
      const isLarge = encoded.length > replicaLimits.forwardedBytesMax;
      return isLarge ? { detail: "it is too large; read with a limit" } : { response: { encoded } };
    } catch (error) {
      if (!(error instanceof ClusterError)) throw error;
      return { detail: error.message };
    }
  }
}

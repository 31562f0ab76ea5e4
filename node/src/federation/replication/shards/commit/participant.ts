/** Serves coordinators on any member: waits for a part's locks, and reads its response. */
import { embedded, etcd, message } from "@pyralog/chain/codec";
import {
  commitCommandWire,
  commitResultWire,
  KeyLocks,
  partKind,
  reservationEnded,
  type CommitResult,
  type Commits,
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

/** Decodes only the batch of a `BulkPart`, without an object for each put. */
const batchWire = message("pyralog.shards.BulkPartBatch", {
  batch: embedded(1, etcd.packedBatchWire),
});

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
    const locking = command.prepare ?? command.decide;
    if (locking?.part.kind === partKind.bulkBatch) await this.#readAhead(locking.part);
    const result = await this.#apply(call, locking);
    if (call.respond === undefined) return commitResultWire.encode(result);
    const { part = command.decide?.part, decision = result.decision } = call.respond;
    const response = part && decision && (await this.#respond(part, decision));
    return commitResultWire.encode({ ...result, ...response });
  }

  /** Only its coordinator paces such a batch: here it would wait with locks on other shards. */
  async #readAhead({ body }: PartBody): Promise<void> {
    await this.#links.parts.member.readAhead?.prepare(batchWire.decode(body, storedRules).batch);
  }

  async #apply(
    { command, waitMs }: CommitCall,
    locking: Locking | undefined,
  ): Promise<CommitResult> {
    const { parts } = this.#links;
    const endMs = parts.monotonicMs + waitMs;
    for (;;) {
      const release = locking && (await this.#turn(locking, endMs));
      try {
        const { value, revision } = await this.#links.command("commit", command);
        const result = Object.assign(commitResultWire.decode(value, storedRules), { revision });
        if (result.code !== "KEY_LOCKED" || parts.monotonicMs >= endMs) return result;
      } finally {
        release?.();
      }
    }
  }

  /**
   * Waits until the part's locks are free. Without this check, the next part of the client that
   * has just ended one would follow that entry in the log, and overtake all who wait.
   * @throws ClusterError `KEY_LOCKED`
   */
  async #turn({ id, part }: Locking, endMs: number): Promise<(() => void) | undefined> {
    const { parts, shards } = this.#links;
    const commits = (): Commits => parts.member.machine.shards.commits;
    if (commits().prepared.size === 0 && this.#claims.isEmpty) return undefined;
    const locks = commits().open(part).locks();
    for (let hasWaited = false; ; hasWaited = true) {
      const { prepared } = commits();
      if (prepared.withId(id) !== undefined) return undefined;
      const isFree = prepared.conflictOf(locks) === undefined && !this.#isClaimed(locks);
      if (isFree) return hasWaited ? this.#claim(locks) : undefined;
      if (parts.monotonicMs >= endMs || parts.isClosed) {
        throw commits().checkUnlocked(locks) ?? new ClusterError("KEY_LOCKED", shards.self?.name);
      }
      await parts.changed(reservationEnded);
    }
  }

  #isClaimed({ reads, writes }: Locks): boolean {
    return !this.#claims.isEmpty && [...reads, ...writes].some((one) => this.#claims.touches(one));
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

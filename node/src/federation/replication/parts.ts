/** What the replication drivers share: the member, the ports, and ways to wait and to propose. */
import { ChainError, type Work } from "@pyralog/chain/base";
import { CodecError, type etcd } from "@pyralog/chain/codec";
import type { ClusterBackend } from "#cluster/machine";
import { ClusterError, clusterErrorCodes, type Outcome } from "#cluster/mvcc";
import { commandWire, type Command, type Replicas } from "#cluster/replicas";
import {
  LinkError,
  type Clock,
  type ClusterNetwork,
  type Entropy,
  type Log,
  type Timers,
} from "#ports";
import { linkLimits } from "./limits.ts";
import { RevisionClock } from "./shards/revision-clock.ts";

export interface ReplicatorParts {
  readonly member: Pick<
    ClusterBackend,
    "machine" | "propose" | "readBarrier" | "status" | "header"
  > &
    Partial<
      Pick<
        ClusterBackend,
        | "members"
        | "allocateIds"
        | "keepAlive"
        | "timeToLive"
        | "savedEntries"
        | "cleaned"
        | "pacing"
        | "readAhead"
      >
    >;
  /** Resolves once the cluster has an identity. */
  readonly network: Promise<ClusterNetwork>;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly entropy: Entropy;
  readonly log: Log;
  /** Called for an unexpected error: a bug. */
  readonly failed: (error: unknown) => void;
  /** Why this cluster cannot serve peers in mode `remote`, if so. */
  readonly remoteRefusal?: ClusterError;
  /** Lower than in production, so that a test soon needs repairs. */
  readonly logRevisionsMax?: number | undefined;
}

/** A user whose permissions the log checks, or one that another shard has checked. */
export type Asker = Partial<Pick<etcd.InternalRaftRequest, "header" | "forUser">>;

/** A slice of long work ends at either bound. A step is long if it waits for the disk. */
const [stepsPerTurn, sliceMs] = [128, 4];
/** Transient refusals caused by a transaction across clusters or shards. */
export const locked: readonly string[] = ["KEY_HELD", "KEY_LOCKED", "CHAIN_BEHIND"];

/** Failures of a member, not of the request: a write may or may not have been applied. */
export const transient: readonly string[] = [
  "NO_LEADER",
  "LEADER_CHANGED",
  "STOPPED",
  "STATE_REPLACED",
  "TIMEOUT",
  "TIMEOUT_LEADER_FAILED",
];

export class Parts {
  readonly given: ReplicatorParts;
  readonly member: ReplicatorParts["member"];
  readonly clock: RevisionClock;
  isClosed = false;
  readonly #waiting = new Map<string, (() => void)[]>();

  constructor(given: ReplicatorParts) {
    this.given = given;
    this.member = given.member;
    this.clock = new RevisionClock(given.member);
  }

  get replicas(): Replicas {
    return this.member.machine.replicas;
  }

  get level(): number {
    return this.member.machine.features.level;
  }

  get isLeader(): boolean {
    return this.member.status().leader === this.member.header().memberId;
  }

  get wallMs(): number {
    return Number(this.given.clock.now() / 1_000_000n);
  }

  get monotonicMs(): number {
    return this.given.clock.monotonicMs();
  }

  /** Resolves when the prefix changes, and with the next tick at the latest. */
  changed(prefix: string): Promise<void> {
    return new Promise((resolve) => {
      const waiting = this.#waiting.get(prefix);
      if (waiting === undefined) this.#waiting.set(prefix, [resolve]);
      else waiting.push(resolve);
    });
  }

  wake(prefix: string): void {
    const waiting = this.#waiting.get(prefix);
    if (waiting === undefined) return;
    this.#waiting.delete(prefix);
    for (const resolve of waiting) resolve();
  }

  wakeAll(): void {
    for (const prefix of this.#waiting.keys()) this.wake(prefix);
  }

  sleep(delayMs: number): Promise<void> {
    return new Promise((resolve) => void this.given.timers.after(delayMs, resolve));
  }

  /** Resolves with undefined if the work takes longer. */
  within<Value>(delayMs: number, work: Promise<Value>): Promise<Value | undefined> {
    return new Promise((resolve, reject) => {
      const cancel = this.given.timers.after(Math.max(0, Math.ceil(delayMs)), () =>
        resolve(undefined),
      );
      work.finally(cancel).then(resolve, reject);
    });
  }

  /** Runs long work in slices. `check` throws if it must not go on after a pause. */
  async inSlices<Value>(work: Work<Value>, check?: () => void): Promise<Value> {
    for (let [steps, endMs] = [1, this.monotonicMs + sliceMs]; ; steps++) {
      const step = work.next();
      if (step.done === true) return step.value;
      const isOver = steps % stepsPerTurn === 0 || this.monotonicMs >= endMs;
      if (step.value === undefined && !isOver) continue;
      await (step.value ?? this.given.timers.pause());
      endMs = this.monotonicMs + sliceMs;
      check?.();
    }
  }

  /** @throws ClusterError */
  command(command: Partial<Command>, asker?: Asker): Promise<Outcome> {
    return this.#propose(commandWire.encode({ ...commandWire.empty(), ...command }), asker);
  }

  /** Separate, since a waiting function keeps its arguments: here a batch's many objects. */
  async #propose(replicaCommand: Uint8Array, asker?: Asker): Promise<Outcome> {
    const stamps = { proposedAtMs: this.wallMs, revisionFloor: this.clock.entryFloor };
    const answer = await this.member.propose({ replicaCommand, ...asker, ...stamps });
    if (answer.kind === "refused") throw answer.error;
    return answer.value;
  }

  /** For an operator's request: tries again for a while after a refusal with one of the codes. */
  async retried<Value>(codes: readonly string[], once: () => Promise<Value>): Promise<Value> {
    const endMs = this.monotonicMs + linkLimits.adminMsMax;
    for (;;) {
      try {
        return await once();
      } catch (error) {
        if (!hasCode(error, codes) || this.monotonicMs >= endMs) throw error;
      }
      await this.sleep(linkLimits.tickMs);
    }
  }

  /** A positive safe integer. */
  random(): number {
    return this.given.entropy.bytes(6).reduce((sum, byte) => 256 * sum + byte, 1);
  }

  /** Runs a background task. Link and peer failures are expected; anything else is a bug. */
  spawn(task: Promise<unknown>): void {
    task.catch((error: unknown) => {
      if (!isExpected(error) && !this.isClosed) this.given.failed(error);
    });
  }
}

export function isExpected(error: unknown): error is ChainError {
  return [LinkError, ClusterError, CodecError].some((kind) => error instanceof kind);
}

/** Resolves with undefined after a refusal or a link failure. */
export function attempt<Value>(work: Promise<Value>): Promise<Value | undefined> {
  return work.catch((error: unknown) => {
    if (!isExpected(error)) throw error;
    return undefined;
  });
}

/** Converts a peer's refusal to a local error. */
export function errorFrom(refusal: {
  readonly code: string;
  readonly detail: string;
}): ClusterError {
  const code = clusterErrorCodes().find((one) => one === refusal.code) ?? "REPLICA_PEER_INVALID";
  return new ClusterError(code, refusal.detail.slice(0, 1024));
}

/** Empty without authentication. */
export function userOf(header: etcd.RequestHeader | undefined): string {
  return header?.username ?? "";
}

export function hasCode(error: unknown, codes: readonly string[]): boolean {
  return error instanceof ChainError && codes.includes(error.code);
}

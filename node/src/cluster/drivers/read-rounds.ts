/** Batches linearizable reads: one read-index request serves all that arrived before it. */
import { bigEndian, concatBytes, equalBytes } from "@pyralog/chain/base";
import { ClusterError } from "#cluster/mvcc";
import type { Clock, Entropy } from "#ports";
import type { ReadState } from "#cluster/raft";
import { clusterLimits } from "./limits.ts";

interface Reader {
  readonly resolve: () => void;
  readonly reject: (error: ClusterError) => void;
  readonly endMs: number;
}

interface Round {
  readonly context: Uint8Array;
  readonly readers: readonly Reader[];
  askedMs: number;
  /** The index that must be applied first; set once the quorum has answered. */
  index: number | undefined;
}

/** A read-index request can get lost. etcd uses the same retry interval. */
const askAgainMs = 500;
const sessionBytes = 8;
const numberBytes = 8;

export class ReadRounds {
  readonly #clock: Clock;
  readonly #ask: (context: Uint8Array) => void;
  /** Makes request contexts unique across members: the leader identifies requests by context. */
  readonly #session: Uint8Array;
  #next: Reader[] = [];
  #round: Round | undefined;
  #number = 0;

  constructor(parts: {
    readonly clock: Clock;
    readonly entropy: Entropy;
    readonly ask: (context: Uint8Array) => void;
  }) {
    this.#clock = parts.clock;
    this.#session = parts.entropy.bytes(sessionBytes);
    this.#ask = parts.ask;
  }

  /** Resolves when what was committed before the call is applied here. @throws ClusterError */
  read(): Promise<void> {
    if (this.#next.length >= clusterLimits.requestsWaitingMax) {
      return Promise.reject(new ClusterError("REQUESTS_TOO_MANY"));
    }
    return new Promise((resolve, reject) => {
      const endMs = this.#clock.monotonicMs() + clusterLimits.requestMsMax;
      this.#next.push({ resolve, reject, endMs });
      if (this.#next.length === 1) queueMicrotask(() => this.#begin());
    });
  }

  answered({ context, index }: ReadState): void {
    const round = this.#round;
    const asked = context.subarray(0, sessionBytes + numberBytes);
    if (round !== undefined && equalBytes(asked, round.context)) round.index ??= index;
  }

  applied(index: number): void {
    const round = this.#round;
    if (round?.index === undefined || round.index > index) return;
    this.#round = undefined;
    for (const { resolve } of round.readers) resolve();
    this.#begin();
  }

  /** Retries an unanswered round and rejects reads that have timed out. */
  tick(): void {
    const now = this.#clock.monotonicMs();
    const isLate = ({ endMs }: Reader): boolean => endMs <= now;
    this.#next = this.#giveUp(this.#next, isLate);
    const round = this.#round;
    if (round === undefined) return;
    if (round.readers.every(isLate)) {
      this.#giveUp(round.readers, isLate);
      this.#round = undefined;
      this.#begin();
    } else if (now - round.askedMs >= askAgainMs) this.askAgain();
  }

  /** Repeats an unanswered request. Call when the leader has changed. */
  askAgain(): void {
    const round = this.#round;
    if (round === undefined || round.index !== undefined) return;
    round.askedMs = this.#clock.monotonicMs();
    // With the same context, a leader of `e2861080` would let late responses confirm newer reads.
    this.#ask(this.#numbered(round.context));
  }

  close(): void {
    for (const { reject } of [...(this.#round?.readers ?? []), ...this.#next]) {
      reject(new ClusterError("STOPPED"));
    }
    this.#round = undefined;
    this.#next = [];
  }

  #begin(): void {
    if (this.#round !== undefined || this.#next.length === 0) return;
    const readers = this.#next;
    this.#next = [];
    const context = this.#numbered(this.#session);
    this.#round = { context, readers, askedMs: this.#clock.monotonicMs(), index: undefined };
    this.#ask(context);
  }

  #numbered(prefix: Uint8Array): Uint8Array {
    return concatBytes([prefix, bigEndian(BigInt(++this.#number), numberBytes)]);
  }

  #giveUp(readers: readonly Reader[], isLate: (reader: Reader) => boolean): Reader[] {
    for (const reader of readers) if (isLate(reader)) reader.reject(new ClusterError("TIMEOUT"));
    return readers.filter((reader) => !isLate(reader));
  }
}

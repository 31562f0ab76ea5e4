import { ClusterError, clusterErrorCodes, type ClusterErrorCode } from "#cluster/mvcc";
import type { Clock } from "#ports";
import { clusterLimits } from "./limits.ts";
import type { PeerAnswer, Question } from "./peer-messages.ts";

interface Waiting {
  readonly to: number;
  readonly resolve: (value: bigint) => void;
  readonly reject: (error: ClusterError) => void;
  readonly endMs: number;
}

export type Asked = Partial<Omit<Question, "number">>;

export class PeerRequests {
  readonly #clock: Clock;
  readonly #waiting = new Map<number, Waiting>();
  #number = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  ask(
    { to, ...asked }: Asked & { readonly to: number },
    send: (question: Question) => boolean,
  ): Promise<bigint> {
    const number = ++this.#number;
    const question = { ...noQuestion, ...asked, number };
    if (this.#waiting.size >= clusterLimits.requestsWaitingMax) {
      return Promise.reject(new ClusterError("REQUESTS_TOO_MANY"));
    }
    return new Promise((resolve, reject) => {
      const endMs = this.#clock.monotonicMs() + clusterLimits.requestMsMax;
      this.#waiting.set(number, { to, resolve, reject, endMs });
      if (send(question)) return;
      this.#waiting.delete(number);
      reject(new ClusterError("NO_LEADER"));
    });
  }

  answered({ number, error, value }: PeerAnswer): void {
    const waiting = this.#waiting.get(number);
    if (waiting === undefined) return;
    this.#waiting.delete(number);
    if (error === "") waiting.resolve(value);
    else waiting.reject(new ClusterError(codeFrom(error)));
  }

  expire(): void {
    const now = this.#clock.monotonicMs();
    for (const [number, { endMs, reject }] of this.#waiting) {
      if (endMs > now) return;
      this.#waiting.delete(number);
      reject(new ClusterError("TIMEOUT"));
    }
  }

  /** Times out the requests to a member whose connection has closed. */
  disconnected(member: number): void {
    for (const [number, { to, reject }] of this.#waiting) {
      if (to !== member) continue;
      this.#waiting.delete(number);
      reject(new ClusterError("TIMEOUT"));
    }
  }

  close(): void {
    for (const { reject } of this.#waiting.values()) reject(new ClusterError("STOPPED"));
    this.#waiting.clear();
  }
}

const noQuestion = {
  keepAlive: undefined,
  timeToLive: undefined,
  promote: undefined,
  moveLeader: undefined,
  piece: undefined,
  allocateIds: undefined,
  state: undefined,
  readAhead: undefined,
};

/** A member of another version may know more codes. */
function codeFrom(text: string): ClusterErrorCode {
  return clusterErrorCodes().find((code) => code === text) ?? "UNHEALTHY";
}

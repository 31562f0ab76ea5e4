/**
 * A client of a simulated cluster, which sends sequential requests through any running member. An
 * unanswered request may or may not have taken effect.
 */
import { createPrng, type Prng } from "@pyralog/chain/base";
import { ClusterError } from "@pyralog/node/cluster/mvcc";
import type { ClusterMember } from "@pyralog/node/cluster/drivers";
import type { KeysAnswer, KeysRequest, KeyWrite } from "#checkers";
import { drawFrom } from "./draw-from.ts";
import type { Recorder } from "./recorder.ts";
import { answerFrom, putFrom, readHere, txnFrom } from "./requests.ts";
import type { SimCluster } from "./sim-cluster.ts";

export const groups = ["a/", "b/", "c/"] as const;
const keysPerGroup = 3;
/** Longer than a member's own request timeout. */
const patienceMs = 9_000;
const pauseMsMax = 300;
/** The maximum rate of a leader's clock relative to true time, rounded up. */
const driftMax = 1.2;
const leaseSeconds = 3;
/** Errors that guarantee that the request had no effect. */
const refusals = new Set([
  "MEMBER_JOINING",
  "MEMBER_DATA_LOST",
  "NO_LEADER",
  "NOT_LEADER",
  "LEADER_CHANGED",
  "REQUESTS_TOO_MANY",
  "PARTITIONS_SEVERAL",
  "KEY_HELD",
  "CHAIN_BEHIND",
]);
const unknowns = new Set(["TIMEOUT", "TIMEOUT_LEADER_FAILED", "STOPPED"]);

const withoutLease: KeysAnswer = {
  revision: undefined,
  seen: new Map(),
  isAsExpected: true,
  lacksLease: true,
};

interface HeldLease {
  readonly id: bigint;
  readonly group: string;
  /** The holder may assume that the lease lasts until this time. */
  safeUntilMs: number;
}

interface Asked {
  readonly group: string;
  readonly input: KeysRequest;
  readonly work: (member: ClusterMember) => Promise<KeysAnswer>;
}

interface Request<Value> {
  readonly work: (member: ClusterMember) => Promise<Value>;
  readonly refused?: () => void;
}

export class Client {
  readonly #cluster: SimCluster;
  readonly #recorder: Recorder;
  readonly #prng: Prng;
  readonly #name: number;
  readonly #hasLeases: boolean;
  readonly #renewsLate: boolean;
  #values = 0;
  #lease: HeldLease | undefined;

  constructor(parts: {
    readonly cluster: SimCluster;
    readonly recorder: Recorder;
    readonly name: number;
    readonly seed: number;
    /** Off with cross-cluster transactions, whose locks can keep a key beyond its lease. */
    readonly leases?: boolean;
    readonly renewsLate?: boolean;
  }) {
    this.#cluster = parts.cluster;
    this.#recorder = parts.recorder;
    this.#name = parts.name;
    this.#hasLeases = parts.leases ?? true;
    this.#renewsLate = parts.renewsLate ?? false;
    this.#prng = createPrng(parts.seed);
  }

  async work(isOver: () => boolean): Promise<void> {
    while (!isOver()) {
      await this.#cluster.sleep(this.#prng.below(pauseMsMax));
      const member = drawFrom(this.#prng, this.#cluster.running);
      if (member !== undefined) await this.#act(member);
    }
    this.#forgetLease();
  }

  async #act(member: string): Promise<void> {
    const drawn = this.#prng.below(this.#hasLeases ? 20 : 16);
    if (drawn < 6) await this.read(member, this.#group());
    else if (drawn < 11) await this.#put(member);
    else if (drawn < 16) await this.#transact(member);
    else if (this.#lease === undefined) await this.#grant(member);
    else if (drawn < 19) await this.#renew(member, this.#lease);
    else await this.#revoke(member, this.#lease);
  }

  async read(member: string, group: string): Promise<KeysAnswer | undefined> {
    const work = async (asked: ClusterMember): Promise<KeysAnswer> => {
      await asked.readBarrier();
      return readHere(asked, { group, keys: keysOf(group) });
    };
    return this.#record(member, { group, input: { writes: [] }, work });
  }

  #put(member: string): Promise<KeysAnswer | undefined> {
    return this.put(member, this.#group());
  }

  async put(member: string, group: string): Promise<KeysAnswer | undefined> {
    const write = this.#write(group, this.#key(group));
    const work = async (asked: ClusterMember): Promise<KeysAnswer> =>
      answerOf(await asked.propose({ put: putFrom(write) }), [write.key]);
    return this.#record(member, { group, input: { writes: [write] }, work });
  }

  async #transact(member: string): Promise<void> {
    const group = this.#group();
    const keys = keysOf(group).filter(() => this.#prng.chance(1, 2));
    const seen = (await this.read(member, group))?.seen;
    const key = this.#key(group);
    const value = seen?.get(key)?.value;
    const writes = keys.map((one) =>
      this.#prng.chance(1, 4) ? { key: one, value: undefined, lease: 0n } : this.#write(group, one),
    );
    const input = this.#prng.chance(1, 2) ? { expects: { key, value }, writes } : { writes };
    const work = async (asked: ClusterMember): Promise<KeysAnswer> =>
      answerOf(await asked.propose({ txn: txnFrom(group, input) }), keysOf(group));
    await this.#record(member, { group, input, work });
  }

  async #grant(member: string): Promise<void> {
    const beganMs = this.#cluster.world.nowMs;
    const id = BigInt(this.#name * 1_000_000 + ++this.#values);
    const work = async (asked: ClusterMember): Promise<KeysAnswer> =>
      answerOf(await asked.propose({ leaseGrant: { id, ttl: BigInt(leaseSeconds) } }), []);
    const answer = await this.#ask(member, { work });
    if (answer === undefined) return;
    this.#lease = { id, group: this.#group(), safeUntilMs: safeFrom(beganMs) };
    if (this.#renewsLate) await this.#renewLate(member, this.#lease);
  }

  /**
   * Renews just as the lease expires, which random timing seldom hits. Keys must match the
   * response.
   */
  async #renewLate(member: string, lease: HeldLease): Promise<void> {
    // After a renewal, the lease expires between two of the leader's checks.
    await this.#renew(member, lease);
    await this.#cluster.sleep(leaseSeconds * 1000 - pauseMsMax / 2);
    await this.put(member, lease.group);
    await this.#cluster.sleep(this.#prng.below(pauseMsMax));
    await this.#renew(member, lease);
    await this.read(member, lease.group);
  }

  async #renew(member: string, lease: HeldLease): Promise<void> {
    const beganMs = this.#cluster.world.nowMs;
    const { id, group } = lease;
    const work = async (asked: ClusterMember): Promise<KeysAnswer> => {
      const ttl = await asked.keepAlive(id);
      return ttl === 0n ? withoutLease : { ...withoutLease, lacksLease: false };
    };
    const input = { writes: [], lease: { id, ends: false } };
    const answer = await this.#record(member, { group, input, work });
    if (answer?.lacksLease === true) this.#forgetLease();
    else if (answer !== undefined) lease.safeUntilMs = safeFrom(beganMs);
  }

  async #revoke(member: string, { id, group }: HeldLease): Promise<void> {
    this.#forgetLease();
    const work = async (asked: ClusterMember): Promise<KeysAnswer> =>
      answerOf(await asked.propose({ leaseRevoke: { id } }), []);
    await this.#record(member, { group, input: { writes: [], lease: { id, ends: true } }, work });
  }

  /** Records that the lease may expire at any time after its guaranteed lifetime. */
  #forgetLease(): void {
    const lease = this.#lease;
    if (lease === undefined) return;
    this.#lease = undefined;
    const input = { writes: [], lease: { id: lease.id, ends: true } };
    this.#recorder.addFrom(lease.safeUntilMs, { group: lease.group, input });
  }

  async #record(member: string, { group, input, work }: Asked): Promise<KeysAnswer | undefined> {
    const call = this.#recorder.place();
    let isRefused = false;
    const refused = (): void => {
      isRefused = true;
    };
    const answer = await this.#ask(member, { work, refused });
    if (isRefused) return undefined;
    const end = answer === undefined ? 0 : this.#recorder.place();
    this.#recorder.add(group, { input, output: answer, call, end });
    return answer;
  }

  /** Returns undefined if the outcome is unknown. */
  async #ask<Value>(member: string, { work, refused }: Request<Value>): Promise<Value | undefined> {
    try {
      return await this.#cluster.within(patienceMs, this.#cluster.ask(member, work));
    } catch (error) {
      const code = error instanceof ClusterError ? error.code : "";
      if (refusals.has(code)) refused?.();
      else if (!unknowns.has(code)) this.#cluster.fail(member, error);
      return undefined;
    }
  }

  #group(): string {
    return groups[this.#prng.below(groups.length)] ?? groups[0];
  }

  #key(group: string): string {
    return `${group}${this.#prng.below(keysPerGroup)}`;
  }

  /** Every written value is unique. */
  #write(group: string, key: string): KeyWrite {
    const isLeased = this.#lease?.group === group && this.#prng.chance(1, 2);
    const lease = isLeased ? (this.#lease?.id ?? 0n) : 0n;
    return { key, value: `${this.#name}.${++this.#values}`, lease };
  }
}

export function keysOf(group: string): readonly string[] {
  return Array.from({ length: keysPerGroup }, (_, index) => `${group}${index}`);
}

function safeFrom(beganMs: number): number {
  return beganMs + (leaseSeconds * 1000) / driftMax;
}

function answerOf(
  answer: Awaited<ReturnType<ClusterMember["propose"]>>,
  keys: readonly string[],
): KeysAnswer {
  if (answer.kind === "ok") return answerFrom(answer.value, keys);
  if (answer.error.code !== "LEASE_NOT_FOUND") throw answer.error;
  return withoutLease;
}

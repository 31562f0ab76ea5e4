/**
 * A cluster of one member without a log or a disk: what is proposed is applied at once. The API
 * over it behaves as over a real one, so that only the API is tested.
 */
import { randomBytes } from "node:crypto";
import { etcd } from "@pyralog/chain/codec";
import { assert, ok, refused, type Result } from "@pyralog/chain/base";
import { ClusterError, LeaseClock, type ClusterErrorCode } from "@pyralog/node/cluster/mvcc";
import { createStamp } from "@pyralog/node/cluster/drivers";
import {
  KeyValueMachine,
  type ClusterBackend,
  type MemberChange,
} from "@pyralog/node/cluster/machine";

type Proposed = ReturnType<ClusterBackend["propose"]>;
type Changed = ReturnType<ClusterBackend["changeMembers"]>;

function failed(code: ClusterErrorCode): Result<never, ClusterError> {
  return refused(new ClusterError(code));
}

export class LoneCluster implements ClusterBackend {
  readonly machine = new KeyValueMachine({ committed: { getSync: () => undefined } });
  readonly #clock = new LeaseClock(this.machine.leases);
  readonly #stamp = createStamp({
    state: this,
    clock: { now: () => BigInt(Date.now()) * 1_000_000n },
    entropy: { bytes: (count) => new Uint8Array(randomBytes(count)) },
  });
  readonly #member: etcd.Member;
  readonly #expiry: NodeJS.Timeout;
  #members: readonly etcd.Member[];
  #index = 0;

  constructor(member: Partial<etcd.Member> = {}) {
    this.#member = {
      ...etcd.memberWire.empty(),
      id: 0x8e9e05c5_2164694dn,
      name: "lone",
      ...member,
    };
    this.#members = [this.#member];
    this.#clock.promote(performance.now());
    this.#expiry = setInterval(() => this.#lead(), 200).unref();
  }

  stop(): void {
    clearInterval(this.#expiry);
  }

  propose(request: Partial<etcd.InternalRaftRequest>): Proposed {
    const whole = { ...etcd.internalRaftRequestWire.empty(), ...request };
    this.#stamp(whole);
    // As it comes out of a log: what is missing there is missing here.
    const logged = etcd.internalRaftRequestWire.decode(etcd.internalRaftRequestWire.encode(whole));
    return Promise.resolve(this.machine.apply({ index: ++this.#index, request: logged }));
  }

  readBarrier(): Promise<void> {
    return Promise.resolve();
  }

  header(): ReturnType<ClusterBackend["header"]> {
    return { clusterId: 0xcdf81819_4e3a8c32n, memberId: this.#member.id, raftTerm: 2n };
  }

  status(): ReturnType<ClusterBackend["status"]> {
    return {
      leader: this.#member.id,
      raftIndex: BigInt(this.#index),
      raftAppliedIndex: BigInt(this.#index),
      isLearner: false,
      quotaBytes: 2_147_483_648n,
    };
  }

  keepAlive(leaseId: bigint): Promise<bigint> {
    const renewed = this.#clock.renew(leaseId, performance.now());
    return Promise.resolve(renewed.kind === "refused" ? 0n : BigInt(renewed.value.ttl));
  }

  timeToLive(leaseId: bigint): Promise<{ readonly ttl: bigint; readonly granted: bigint }> {
    const ttl = this.#clock.remaining(leaseId, performance.now());
    const granted = ttl < 0 ? 0 : (this.machine.leases.get(leaseId)?.ttl ?? 0);
    return Promise.resolve({ ttl: BigInt(ttl), granted: BigInt(granted) });
  }

  async allocateIds({ count }: { readonly count: number }): Promise<bigint> {
    const reserveIds = { term: 2n, nowMs: BigInt(Date.now()), count: BigInt(count) };
    const answer = await this.propose({ reserveIds });
    if (answer.kind === "refused") throw answer.error;
    assert(answer.value.kind === "reserveIds", "a reservation is answered as one");
    return answer.value.first;
  }

  members(): readonly etcd.Member[] {
    return this.#members;
  }

  /** Only learners can be added, since a second voter would stall the cluster. */
  changeMembers(change: MemberChange): Changed {
    if (change.kind === "add") return Promise.resolve(this.#add(change));
    const member = this.#members.find(({ id }) => id === change.id);
    if (member === undefined) return Promise.resolve(failed("MEMBER_NOT_FOUND"));
    const others = this.#members.filter((other) => other !== member);
    switch (change.kind) {
      case "promote":
        return Promise.resolve(
          failed(member.isLearner ? "LEARNER_NOT_READY" : "MEMBER_NOT_LEARNER"),
        );
      case "remove":
        if (others.length === 0) return Promise.resolve(failed("MEMBERS_STARTED_TOO_FEW"));
        this.#members = others;
        return Promise.resolve(ok({ member, members: others }));
      case "update": {
        const updated = { ...member, peerUrls: change.peerUrls };
        this.#members = [...others, updated];
        return Promise.resolve(ok({ member: updated, members: this.#members }));
      }
    }
  }

  #add(change: Extract<MemberChange, { kind: "add" }>): Awaited<Changed> {
    const isKnown = this.#members.some(({ peerUrls }) => peerUrls[0] === change.peerUrls[0]);
    if (isKnown) return failed("PEER_URL_EXISTS");
    if (!change.isLearner) return failed("MEMBERS_STARTED_TOO_FEW");
    if (this.#members.some(({ isLearner }) => isLearner)) return failed("LEARNERS_TOO_MANY");
    const { peerUrls, isLearner } = change;
    const id = this.#member.id + BigInt(++this.#index);
    const member = { ...etcd.memberWire.empty(), id, peerUrls, isLearner };
    this.#members = [...this.#members, member];
    return ok({ member, members: this.#members });
  }

  moveLeader(): Promise<void> {
    return Promise.resolve();
  }

  defragment(): Promise<void> {
    return Promise.resolve();
  }

  async *snapshot(): AsyncGenerator<Uint8Array, void> {
    await this.readBarrier();
    for (const { key, value = new Uint8Array(0) } of this.machine.takeChanges().writes) {
      yield key;
      yield value;
    }
  }

  #lead(): void {
    const batch = this.machine.tables.indexes.nextBatch();
    if (batch) void this.propose({ tables: { ...etcd.tablesCommandWire.empty(), batch } });
    for (const id of this.#clock.expired(performance.now())) {
      void this.propose({ leaseRevoke: { id }, decidedAt: this.#index });
    }
  }
}

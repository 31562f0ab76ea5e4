/** Answers the calls about this shard's leases, on any of its members. */
import { assert, defined, type Work } from "@pyralog/chain/base";
import { ClusterError, keysPerStep, requestLimits, storedRules } from "#cluster/mvcc";
import {
  reservationEnded,
  sharedLeaseLimits as limits,
  type LeaseRecord,
  type ShardMachine,
} from "#cluster/shards";
import { linkLimits } from "../../limits.ts";
import { hasCode, type Parts } from "../../parts.ts";
import { revokeShared, type LeaseParts } from "./lease-commits.ts";
import { ask, leaseCallWire, leaseReplyWire, type LeaseCall, type LeaseReply } from "./messages.ts";

type Reply = Partial<LeaseReply>;

const timesLeases = "a shard has the built-in store";

export class LeaseServer {
  readonly #given: LeaseParts;
  readonly #parts: Parts;
  /** Revocations of expired leases, which keep-alives wait for too. */
  readonly #ending = new Map<bigint, Promise<unknown>>();

  constructor(given: LeaseParts) {
    this.#given = given;
    this.#parts = given.links.parts;
    given.links.handle("leases", async (body) => {
      const reply = await this.#answer(leaseCallWire.decode(body, storedRules));
      const { version: mapVersion } = given.links.shards.state.map;
      const revision = this.#parts.clock.floor;
      return leaseReplyWire.encode({ ...leaseReplyWire.empty(), mapVersion, revision, ...reply });
    });
  }

  /** Deletes the keys of a lease that has expired. @throws ClusterError */
  end(id: bigint): Promise<unknown> {
    const lease = this.#recordOf(id);
    const known = this.#ending.get(id);
    if (known !== undefined) return known;
    if (lease === undefined || !this.#parts.member.machine.leases.expired.has(id)) {
      return Promise.resolve();
    }
    const ending = this.#revoke(lease, "")
      .catch((error: unknown) => {
        if (!hasCode(error, ["LEASE_NOT_FOUND"])) throw error;
      })
      .finally(() => this.#ending.delete(id));
    this.#ending.set(id, ending);
    return ending;
  }

  async #answer(call: LeaseCall): Promise<Reply> {
    const { action, id, user } = call;
    if (action === "grant") return this.#grant(call);
    // A renewal passes a barrier at the leader.
    const isRenewal = action === "keepAlive" && user === "" && this.#isOwn(this.#recordOf(id));
    if (!isRenewal) await this.#parts.member.readBarrier();
    if (action === "find")
      return { leases: call.ids.flatMap((one) => this.#recordOf(one.id) ?? []) };
    if (action === "keys") {
      await this.#applied(({ commits }, revision) => commits.checkLease(id, revision));
      return this.#keys(call);
    }
    if (action === "list") return this.#parts.inSlices(this.#list(call));
    if (action !== "check") return this.#answerAsHome(call);
    await this.#checkWritable(call);
    return {};
  }

  async #answerAsHome({ action, id, user }: LeaseCall): Promise<Reply> {
    const lease = this.#recordOf(id);
    if (lease === undefined || !this.#isOwn(lease)) throw new ClusterError("LEASE_NOT_FOUND");
    if (action === "timeToLive") return this.#timeToLive(lease);
    await this.#checkAll(lease, user);
    if (action === "revoke") return { revision: await this.#revoke(lease, user) };
    if (action === "keepAlive") return { ttl: await this.#keepAlive(id), revision: 0 };
    if (action === "checkAll") return {};
    throw new ClusterError("REPLICA_PEER_INVALID");
  }

  #recordOf(id: bigint): LeaseRecord | undefined {
    return this.#parts.member.machine.shards.leases.recordOf(id);
  }

  #isOwn(lease: LeaseRecord | undefined): boolean {
    return lease?.home === this.#given.links.shards.state.self;
  }

  async #grant({ id, ttl }: LeaseCall): Promise<Reply> {
    const { member, clock } = this.#parts;
    if (member.machine.leases.size >= requestLimits.leasesMax) {
      throw new ClusterError("LEASES_TOO_MANY");
    }
    const request = { leaseGrant: { id, ttl } };
    await this.#given.transactions.unlocked(request);
    const answer = await member.propose({ ...request, revisionFloor: clock.entryFloor });
    if (answer.kind === "refused") throw answer.error;
    assert(answer.value.kind === "leaseGrant", "a grant is answered as one");
    return { ttl: answer.value.response.ttl };
  }

  /** Tries again while the lease's shards, or the shard map, change. */
  async #revoke(first: LeaseRecord, user: string): Promise<number> {
    const parts = this.#parts;
    const endMs = parts.monotonicMs + linkLimits.forwardMsMax / 2;
    for (let lease = first; ;) {
      try {
        if (lease.guests.length === 0) return await this.#revokeHere(lease.id, user);
        return await revokeShared(this.#given, { lease, user });
      } catch (error) {
        const isLate = parts.monotonicMs >= endMs || parts.isClosed;
        if (isLate || !hasCode(error, ["LEASE_SHARED", "KEY_LOCKED"])) throw error;
      }
      await parts.sleep(linkLimits.retryMs);
      await parts.member.readBarrier();
      const now = this.#recordOf(first.id);
      if (now?.grantedAt !== first.grantedAt) throw new ClusterError("LEASE_NOT_FOUND");
      lease = now;
      await this.#checkAll(lease, user);
    }
  }

  async #revokeHere(id: bigint, username: string): Promise<number> {
    const { member, clock, wallMs: proposedAtMs } = this.#parts;
    await this.#given.transactions.unlocked({ leaseRevoke: { id } });
    const { revision: authRevision } = member.machine.auth;
    const header = username === "" ? undefined : { id: 0n, username, authRevision };
    const stamps = { proposedAtMs, revisionFloor: clock.entryFloor };
    const answer = await member.propose({ leaseRevoke: { id }, header, ...stamps });
    if (answer.kind === "refused") throw answer.error;
    return answer.value.revision;
  }

  /** A client that is told that a lease is gone must no longer find its keys. */
  async #keepAlive(id: bigint): Promise<bigint> {
    try {
      return await defined(this.#parts.member.keepAlive?.(id), timesLeases);
    } catch (error) {
      if (!hasCode(error, ["LEASE_SHARED", "KEY_LOCKED"])) throw error;
    }
    await this.#parts.member.readBarrier();
    await this.end(id);
    if (this.#recordOf(id) !== undefined) throw new ClusterError("REPLICA_MOVING");
    return 0n;
  }

  async #timeToLive({ id }: LeaseRecord): Promise<Reply> {
    const { ttl } = await defined(this.#parts.member.timeToLive?.(id), timesLeases);
    return { ttl, leases: [this.#recordOf(id) ?? []].flat() };
  }

  /** @throws ClusterError unless the user may write the lease's keys on all its shards */
  async #checkAll({ id, guests }: LeaseRecord, user: string): Promise<void> {
    if (user === "") return;
    const { links } = this.#given;
    await this.#checkWritable({ id, user });
    const others = guests.flatMap((guest) => links.shards.get(guest) ?? []);
    await Promise.all(others.map((shard) => ask(links, { shard, action: "check", id, user })));
  }

  /** @throws ClusterError */
  async #checkWritable(use: Pick<LeaseCall, "id" | "user">): Promise<void> {
    await this.#applied(({ leases }, revision) => leases.checkAttached(use, revision));
    this.#check(use, "write");
  }

  /** @throws ClusterError */
  #check({ id, user }: Pick<LeaseCall, "id" | "user">, kind: "read" | "write"): void {
    const error = this.#parts.member.machine.shards.leases.checkUse({ id, user, kind });
    if (error !== undefined) throw error;
  }

  /** A transaction may be acknowledged before it is applied here. @throws ClusterError */
  async #applied(
    lockOf: (shards: ShardMachine, revision: number) => ClusterError | undefined,
  ): Promise<void> {
    const parts = this.#parts;
    const { revision } = parts.member.machine;
    const endMs = parts.monotonicMs + linkLimits.forwardMsMax / 2;
    for (let error; (error = lockOf(parts.member.machine.shards, revision));) {
      if (parts.monotonicMs >= endMs || parts.isClosed) throw error;
      await parts.changed(reservationEnded);
    }
  }

  #keys(call: LeaseCall): Reply {
    const { leases } = this.#parts.member.machine.shards;
    this.#check(call, "read");
    if (leases.checkSettled(call.id) !== undefined) throw new ClusterError("REPLICA_MOVING");
    const keys: string[] = [];
    let bytes = 0;
    for (const key of leases.keysOf(call.id, call.fromKey)) {
      bytes += key.length;
      const isFull = keys.push(key) === limits.pageKeysMax || bytes >= limits.pageBytesMax;
      if (isFull) return { keys, more: true };
    }
    return { keys };
  }

  /**
   * A page of the leases that this shard times, by id. The first checks the keys of its copies too.
   * @yields between batches of leases
   */
  *#list({ user, afterId }: LeaseCall): Work<Reply> {
    const { leases } = this.#parts.member.machine;
    const found: bigint[] = [];
    let count = 0;
    for (const { id } of leases.leases()) {
      if (afterId === undefined) this.#check({ id, user }, "read");
      if (!leases.copies.has(id) && (afterId === undefined || id > afterId.id)) found.push(id);
      if (++count % keysPerStep === 0) yield;
    }
    const page = BigInt64Array.from(found).toSorted().subarray(0, limits.pageLeasesMax);
    return { ids: Array.from(page, (id) => ({ id })), more: page.length < found.length };
  }
}

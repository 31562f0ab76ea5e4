/**
 * Leases whose keys are on several shards. The shard that granted a lease is its home and times
 * it. Each other shard with keys of it is a guest, and has a copy that never expires by itself.
 */
import { emptyBytes, latin1FromBytes, ok, type Result, type Work } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import {
  keysOfRange,
  sharingOf,
  storedRules,
  type ClusterError,
  type KeyRange,
  type Lease,
} from "#cluster/mvcc";
import type { Commits } from "../commit/commits.ts";
import { leaseLock, partKind } from "../commit/part.ts";
import { adopt, AttachPart } from "./attach-part.ts";
import type { ShardHost, ShardPart } from "../shard-part.ts";
import { GrantPart } from "./grant-part.ts";
import { placeOf } from "./host.ts";
import {
  checkSettled,
  checkUse,
  deleteIn,
  keysIn,
  rangesOf,
  removeLease,
  type LeaseUse,
} from "./lease-keys.ts";
import { leaseCommandWire, type LeaseRecord } from "./messages.ts";
import { RevokePart } from "./revoke-part.ts";

export class SharedLeases implements ShardPart {
  readonly #host: ShardHost;
  readonly #commits: Commits;

  constructor(host: ShardHost, commits: Commits) {
    this.#host = host;
    this.#commits = commits;
    commits.register(partKind.attachLeases, (body) => new AttachPart(host, body));
    commits.register(partKind.grantLease, (body) => new GrantPart(host, body));
    commits.register(partKind.revokeLease, (body) => new RevokePart(host, body));
  }

  /** Undefined if this shard has neither the lease nor a copy. */
  recordOf(id: bigint): LeaseRecord | undefined {
    const lease = this.#host.keyspace.leases.get(id);
    if (lease === undefined) return undefined;
    const { home, guests } = sharingOf(lease);
    const { ttl, grantedAt } = lease;
    return { id, ttl, grantedAt, guests, home: home === "" ? placeOf(this.#host).self : home };
  }

  /** @yields the lease's keys from `from` on that this shard serves */
  *keysOf(id: bigint, from: string): Generator<string, undefined> {
    for (const { from: first, to } of rangesOf(this.#host, id)) {
      const range: KeyRange = { from: first > from ? first : from, to };
      yield* keysIn(this.#host, { id, range });
    }
  }

  /** The leases that the keys of these encoded versions have now, if the range has any. */
  recordsFor(range: KeyRange, versions: readonly { record: Uint8Array }[]): readonly LeaseRecord[] {
    const { leases } = this.#host.keyspace;
    if (leases.leasedIn(range).next().done === true) return [];
    const keys = versions.map(({ record }) => etcd.keyValueWire.decode(record).key);
    const ids = new Set(keys.map((key) => leases.leaseOf(latin1FromBytes(key))));
    return [...ids].flatMap((id) => this.recordOf(id) ?? []);
  }

  checkUse(use: LeaseUse): ClusterError | undefined {
    return checkUse(this.#host, use);
  }

  /** Refuses while a part, prepared by that revision, may attach a key that the user lacks. */
  checkAttached(
    { id, user: username }: Omit<LeaseUse, "kind">,
    revision: number,
  ): ClusterError | undefined {
    const { auth } = this.#host;
    const [lock, who] = [leaseLock(id), { username, authRevision: auth.revision }];
    for (const { reservation, reads, writes } of this.#commits.prepared.all()) {
      if (reservation > revision || !reads.some(({ from }) => from === lock.from)) continue;
      const denied = writes.find((range) => auth.access.write(who, keysOfRange(range)));
      if (denied !== undefined) return this.#commits.lockOf(denied);
    }
    return undefined;
  }

  checkSettled(id: bigint): ClusterError | undefined {
    return checkSettled(this.#host, id);
  }

  /**
   * A locked lease is skipped, and the next audit finds it again.
   * @yields between batches of keys
   */
  *apply(body: Uint8Array): Work<Result<Uint8Array, ClusterError>> {
    const { dropped, adopted } = leaseCommandWire.decode(body, storedRules);
    for (const record of dropped) if (this.#copyOf(record)) yield* this.#drop(record.id);
    for (const record of adopted) {
      const copy = this.#copyOf(record);
      const isFree = this.#commits.lockOf(leaseLock(record.id)) === undefined;
      const isOrphan = !placeOf(this.#host).shards.includes(record.home);
      if (copy !== undefined && isFree && isOrphan) adopt(this.#host, copy);
    }
    return ok(emptyBytes);
  }

  *#drop(id: bigint): Work<void> {
    const host = this.#host;
    if (this.#commits.lockOf(leaseLock(id)) ?? this.checkSettled(id)) return;
    for (const from of this.keysOf(id, "")) if (host.lockOf({ from, to: `${from}\0` })) return;
    for (const range of rangesOf(host, id)) yield* deleteIn(host, { id, range });
    yield* removeLease(host, id);
    if (!host.replicas.isEmpty) yield* host.replicas.capture();
    host.endRevision();
  }

  #copyOf({ id, home, grantedAt }: LeaseRecord): Lease | undefined {
    const lease = this.#host.keyspace.leases.get(id);
    return lease?.grantedAt === grantedAt && lease.sharing?.home === home ? lease : undefined;
  }
}

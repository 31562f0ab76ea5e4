/** Gives a shard copies of leases, and has their home record that, so that neither can lack it. */
import { emptyBytes, ok, refused, type Result, type Work } from "@pyralog/chain/base";
import { ClusterError, requestLimits, sharingOf, storedRules, type Lease } from "#cluster/mvcc";
import type { Decision } from "../commit/messages.ts";
import { leaseLock, type Locks, type Part } from "../commit/part.ts";
import type { ShardHost } from "../shard-part.ts";
import { placeOf } from "./host.ts";
import { attachPartWire, leaseRecordsWire, type AttachBody } from "./messages.ts";

export class AttachPart implements Part {
  readonly #host: ShardHost;
  readonly #body: AttachBody;

  constructor(host: ShardHost, body: Uint8Array) {
    this.#host = host;
    this.#body = attachPartWire.decode(body, storedRules);
  }

  locks(): Locks {
    return { reads: this.#body.leases.map(({ id }) => leaseLock(id)), writes: [] };
  }

  /** In an adoption, the guest votes with the copies that it still has. */
  *vote(): Work<Result<Uint8Array, ClusterError>> {
    yield;
    const { leases } = this.#host.keyspace;
    const asked = this.#body.leases;
    if (asked.some(({ id }) => leases.isOver(id))) return refused(new ClusterError("KEY_HELD"));
    if (this.#isHome) return ok(emptyBytes);
    const kept = asked.filter(({ id }) => leases.get(id) !== undefined);
    const added = this.#body.isAdoption ? 0 : asked.length - kept.length;
    if (added > 0 && leases.size + added > requestLimits.leasesMax) {
      return refused(new ClusterError("LEASES_TOO_MANY"));
    }
    return ok(leaseRecordsWire.encode({ leases: this.#body.isAdoption ? kept : [] }));
  }

  /** The verdict lists the leases that exist. */
  decide([vote = emptyBytes]: readonly Uint8Array[]): Result<Uint8Array, ClusterError> {
    const { leases } = this.#host.keyspace;
    // A revocation skips guests that are not in the map.
    if (!placeOf(this.#host).shards.includes(this.#body.guest)) {
      return refused(new ClusterError("REPLICA_MOVING"));
    }
    if (this.#body.isAdoption) return ok(vote);
    const found = this.#body.leases.flatMap((record) => {
      const lease = leases.copies.has(record.id) ? undefined : leases.get(record.id);
      return lease === undefined ? [] : [{ ...record, ttl: lease.ttl }];
    });
    return ok(leaseRecordsWire.encode({ leases: found }));
  }

  *commit({ revision, verdict }: Decision): Work<void> {
    yield;
    const { leases } = this.#host.keyspace;
    const { home, guest, isAdoption } = this.#body;
    for (const record of leaseRecordsWire.decode(verdict, storedRules).leases) {
      const known = leases.get(record.id);
      const isOwn = known !== undefined && !leases.copies.has(record.id);
      const lease = known ?? {
        id: record.id,
        ttl: record.ttl,
        remainingTtl: 0,
        grantedAt: revision,
      };
      if (!this.#isHome) {
        if (!isOwn) leases.share(lease, { home });
      } else if (isAdoption && !isOwn) adopt(this.#host, lease);
      else if (!sharingOf(lease).guests.includes(guest)) {
        leases.share(lease, { guests: [...sharingOf(lease).guests, guest] });
      }
    }
  }

  get #isHome(): boolean {
    return this.#body.home === placeOf(this.#host).self;
  }
}

/** Makes the root the lease's home. Any shard may have a copy that it has not reported yet. */
export function adopt(host: ShardHost, lease: Lease): void {
  const guests = placeOf(host).shards.slice(1);
  host.keyspace.leases.share({ ...lease, grantedAt: 0 }, { home: "", guests });
}

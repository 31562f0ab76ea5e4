/**
 * The replicated state of leases: their TTLs, in memory, and their keys, in the stored map.
 * `LeaseClock` tracks expiry.
 */
import { ok, refused, type Result } from "@pyralog/chain/base";
import { bool, int64, message, safeUint64, string, strings, type etcd } from "@pyralog/chain/codec";
import { ClusterError } from "./errors.ts";
import { endless, type KeyRange } from "./key-range.ts";
import { featureLevel } from "./log-entry.ts";
import type { Notes } from "./machine-store.ts";
import { kindOfEntry, noteFromKey, noteKey } from "./table-keys.ts";
import { rangeUnder, type StoredMap } from "./stored-map/stored-map.ts";

export type LeaseKeys = Pick<Lessor, "firstKey">;

export interface Lease {
  readonly id: bigint;
  /** Seconds, as granted. */
  readonly ttl: number;
  /** Seconds left at the last checkpoint; zero if there was none since the last renewal. */
  readonly remainingTtl: number;
  /** The log index of the grant, which tells apart leases that had the same id; zero if unknown. */
  readonly grantedAt: number;
  /** Set if keys on several shards may have it. */
  readonly sharing?: Sharing | undefined;
}

export interface Sharing {
  /** In a copy: the id of the shard that times the lease. Empty at that shard. */
  readonly home: string;
  /** At the home: the shards that have a copy. */
  readonly guests: readonly string[];
  /** At the home: it has expired, and its keys are still to be deleted. */
  readonly isExpired: boolean;
}

const unshared: Sharing = { home: "", guests: [], isExpired: false };

const isShared = ({ home, guests }: Sharing): boolean => home !== "" || guests.length > 0;

export function sharingOf({ sharing }: Lease): Sharing {
  return sharing ?? unshared;
}

const ttlMax = 9_000_000_000n;
const prefix = "lease/";

/** etcd's leasepb.Lease, plus `grantedAt` and, from feature level 2, `Sharing`. */
const leaseWire = message("leasepb.Lease", {
  id: int64(1),
  ttl: int64(2),
  remainingTtl: int64(3),
  grantedAt: safeUint64(100),
  home: string(101),
  guests: strings(102),
  isExpired: bool(103),
});

/** In the map, `kKEY` holds the id of the key's lease, and `lID/KEY` lists the lease's keys. */
const byKey = "k";
const byLease = "l";
const folderOf = (id: bigint): string => `${byLease}${id}/`;

/** The id of the lease that a table entry holds, if it holds one. */
export function leaseFromNoteKey(key: Uint8Array): bigint | undefined {
  const name = kindOfEntry(key) === "note" ? noteFromKey(key) : "";
  return name.startsWith(prefix) ? BigInt(name.slice(prefix.length)) : undefined;
}

/** The table entry of a lease that is about to expire. */
export function endedLeaseNote(id: bigint): readonly [Uint8Array, Uint8Array] {
  const lease = { ...leaseWire.empty(), id, ttl: 1n };
  return [noteKey(prefix + String(id)), leaseWire.encode(lease)];
}

/** A shard's lease, or its copy, as an unsharded cluster with a log of its own stores it. */
export function unsharedLease(encoded: Uint8Array): Uint8Array {
  const { id, ttl, remainingTtl, isExpired } = leaseWire.decode(encoded);
  return leaseWire.encode({ ...leaseWire.empty(), id, ttl: isExpired ? 1n : ttl, remainingTtl });
}

export class Lessor {
  /** Hears of each key whose lease changes; zero is none. */
  keyObserver: ((key: string, change: { before: bigint; after: bigint }) => void) | undefined;
  readonly #store: Notes;
  readonly #map: StoredMap;
  readonly #ttlMin: number;
  readonly #level: () => number;
  readonly #leases = new Map<bigint, Lease>();
  /** Ended leases that still have keys, which were locked when the lease ended. */
  readonly #over = new Set<bigint>();
  readonly #copies = new Set<bigint>();
  readonly #expired = new Set<bigint>();
  readonly #observers = new Set<(id: bigint) => void>();
  /** False only if no key has a lease, which saves most stores a lookup in each write. */
  #mayHaveKeys = true;

  constructor(options: {
    readonly store: Notes;
    readonly map: StoredMap;
    readonly ttlMin: number;
    readonly level: () => number;
  }) {
    this.#store = options.store;
    this.#map = options.map;
    this.#ttlMin = options.ttlMin;
    this.#level = options.level;
    this.#store.divert(prefix, (encoded) => {
      const { id, ttl, remainingTtl, grantedAt, ...sharing } = leaseWire.decode(encoded);
      const lease = { id, ttl: Number(ttl), remainingTtl: Number(remainingTtl), grantedAt };
      this.#keep(isShared(sharing) ? { ...lease, sharing } : lease);
    });
    this.#checkForKeys();
  }

  /** Shows a loaded version, for a table that was saved without the map. */
  loadVersion(key: string, lease: bigint): void {
    if (!this.#map.isComplete) this.attach(key, lease);
  }

  loaded(): void {
    const { from, to } = rangeUnder(byLease);
    for (let entry = this.#map.first({ from, to }); entry !== undefined;) {
      const id = BigInt(entry[0].slice(byLease.length, entry[0].indexOf("/")));
      if (!this.#leases.has(id)) this.#over.add(id);
      entry = this.#map.first({ from: folderOf(id) + endless, to });
    }
    this.#checkForKeys();
  }

  /** Reports each lease that ends, or whose `timed` changes, until the result is called. */
  observe(changed: (id: bigint) => void): () => void {
    this.#observers.add(changed);
    return () => void this.#observers.delete(changed);
  }

  get(id: bigint): Lease | undefined {
    return this.#leases.get(id);
  }

  /** The lease, unless it is another shard's or has expired. */
  timed(id: bigint): Lease | undefined {
    const lease = this.#leases.get(id);
    const isTimed =
      lease?.sharing === undefined || !(this.#copies.has(id) || this.#expired.has(id));
    return isTimed ? lease : undefined;
  }

  /** The ids of other shards' leases. */
  get copies(): ReadonlySet<bigint> {
    return this.#copies;
  }

  /** The ids of shared leases that have expired. */
  get expired(): ReadonlySet<bigint> {
    return this.#expired;
  }

  /** Whether the lease has ended, and some of its keys are left until they are unlocked. */
  isOver(id: bigint): boolean {
    return this.#over.has(id);
  }

  get size(): number {
    return this.#leases.size;
  }

  /** In the order of their grants. */
  leases(): IterableIterator<Lease> {
    return this.#leases.values();
  }

  /**
   * Between steps, only keys that were already yielded may be detached.
   * @yields the lease's keys from `from` on, in byte order
   */
  *keysOf(id: bigint, from = ""): Generator<string, undefined> {
    const folder = folderOf(id);
    for (const [name] of this.#map.within({ from: folder + from, to: folder + endless })) {
      yield name.slice(folder.length);
    }
  }

  /** The lease's first key that is not below `from`. */
  firstKey(id: bigint, from = ""): string | undefined {
    if (id === 0n) return undefined;
    const folder = folderOf(id);
    return this.#map.first({ from: folder + from, to: folder + endless })?.[0].slice(folder.length);
  }

  /** Zero if the key has no lease. */
  leaseOf(key: string): bigint {
    const id = this.#mayHaveKeys ? this.#map.get(byKey + key) : undefined;
    return id === undefined ? 0n : BigInt(id);
  }

  /** @yields the keys of the range that have a lease, as `keysOf` does */
  *leasedIn({ from, to }: KeyRange): Generator<string, undefined> {
    for (const [name] of this.#map.within({ from: byKey + from, to: byKey + to })) {
      yield name.slice(byKey.length);
    }
  }

  /** @yields the lease of each key in `leasedIn` */
  *leasesIn({ from, to }: KeyRange): Generator<bigint, undefined> {
    for (const [, id] of this.#map.within({ from: byKey + from, to: byKey + to })) yield BigInt(id);
  }

  grant({ id, ttl }: etcd.LeaseGrantRequest, grantedAt: number): Result<Lease, ClusterError> {
    const error = this.checkGrant({ id, ttl });
    if (error !== undefined) return refused(error);
    const lease = { id, ttl: Math.max(Number(ttl), this.#ttlMin), remainingTtl: 0, grantedAt };
    this.#save(lease);
    for (const changed of this.#observers) changed(id);
    return ok(lease);
  }

  checkGrant({ id, ttl }: etcd.LeaseGrantRequest): ClusterError | undefined {
    if (id === 0n) return new ClusterError("LEASE_NOT_FOUND");
    if (ttl > ttlMax) return new ClusterError("LEASE_TTL_TOO_LARGE");
    const isUsed = this.#leases.has(id) || this.#over.has(id);
    return isUsed ? new ClusterError("LEASE_EXISTS") : undefined;
  }

  /** Adds a copy of another shard's lease, or changes how a lease is shared. */
  share(lease: Lease, change: Partial<Sharing>): void {
    const { id } = lease;
    const wasTimed = this.timed(id) !== undefined;
    const sharing = { ...sharingOf(lease), ...change };
    this.#copies.delete(id);
    this.#save({ ...lease, sharing: isShared(sharing) ? sharing : undefined });
    if (wasTimed === (this.timed(id) !== undefined)) return;
    for (const changed of this.#observers) changed(id);
  }

  checkpoint({ id, remainingTtl }: etcd.LeaseCheckpoint): ClusterError | undefined {
    const lease = this.#leases.get(id);
    if (lease === undefined) return new ClusterError("LEASE_NOT_FOUND");
    this.#save({ ...lease, remainingTtl: Number(remainingTtl) });
    return undefined;
  }

  /** The lease's keys are already deleted, except those that a cross-cluster transaction locks. */
  revoke(id: bigint): void {
    this.#leases.delete(id);
    this.#copies.delete(id);
    this.#expired.delete(id);
    if (this.firstKey(id) !== undefined) this.#over.add(id);
    this.#store.write(prefix + String(id), undefined);
    this.#checkForKeys();
    for (const changed of this.#observers) changed(id);
  }

  /** Keys of ended leases, to be deleted once they are unlocked. */
  keysLeft(): readonly string[] {
    const ids = [...this.#over];
    // The set's own order differs between a member that has restarted and one that has not.
    if (this.#level() >= featureLevel.recovery) ids.sort((one, other) => (one < other ? -1 : 1));
    return ids.flatMap((id) => [...this.keysOf(id)]);
  }

  /** A key has at most one lease; id zero detaches it. */
  attach(key: string, id: bigint): void {
    if (id === 0n && !this.#mayHaveKeys) return;
    const map = this.#map;
    const before = this.leaseOf(key);
    if (before === id) return;
    this.keyObserver?.(key, { before, after: id });
    if (before !== 0n) map.delete(folderOf(before) + key);
    if (this.#over.has(before) && this.firstKey(before) === undefined) this.#over.delete(before);
    if (id === 0n) return map.delete(byKey + key);
    this.#mayHaveKeys = true;
    map.set(byKey + key, String(id));
    map.set(folderOf(id) + key, "");
  }

  #checkForKeys(): void {
    this.#mayHaveKeys = this.#map.first(rangeUnder(byKey)) !== undefined;
  }

  #keep(lease: Lease): void {
    const { id, sharing } = lease;
    this.#leases.set(id, lease);
    if (sharing === undefined) return;
    if (sharing.home !== "") this.#copies.add(id);
    if (sharing.isExpired) this.#expired.add(id);
  }

  #save(lease: Lease): void {
    this.#keep(lease);
    const { ttl, remainingTtl } = lease;
    const encoded = leaseWire.encode({
      ...lease,
      ...sharingOf(lease),
      ttl: BigInt(ttl),
      remainingTtl: BigInt(remainingTtl),
    });
    this.#store.write(prefix + String(lease.id), encoded);
  }
}

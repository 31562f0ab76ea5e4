/**
 * Limits the logged keys of a lease. Its end deletes them in one revision and cannot be refused, so
 * the limit on a deletion has to hold when they are attached.
 */
import { finish, latin1FromBytes, type Work } from "@pyralog/chain/base";
import type { etcd } from "@pyralog/chain/codec";
import { ClusterError, keysPerStep, leaseAuthor, type KeyRange, type Lessor } from "#cluster/mvcc";
import { leasesOf, putsOf } from "#cluster/replicas";
import type { Logs } from "./logs.ts";

interface Parts {
  readonly leases: Lessor;
  readonly logs: Pick<Logs, "all" | "holding">;
  readonly keysMax: number;
}

type Request = Partial<etcd.InternalRaftRequest>;

/** A smaller count is made anew for each request. */
const keptCountMin = 32;

export class LeasedKeys {
  readonly #parts: Parts;
  /** A cache of exact counts, which hold for the logs in `#countedFor`. */
  readonly #counts = new Map<bigint, number>();
  #countedFor: Logs["all"] = [];
  /** The leases of the last `prepare`, whose counts are cached however small. */
  #prepared: readonly bigint[] = [];

  constructor(parts: Parts) {
    this.#parts = parts;
    parts.leases.keyObserver = (key, { before, after }) => {
      if (this.#counts.size === 0 || parts.logs.holding(key) === undefined) return;
      this.#add(before, -1);
      this.#add(after, 1);
    };
  }

  /**
   * Caches the counts that `refusalOf` needs for the requests. It would make them in one step.
   * @yields between batches of keys, while no key may change its lease
   */
  *prepare(requests: readonly Request[]): Work<void> {
    for (const id of this.#prepared) this.#add(id, 0);
    this.#dropStale();
    const isUncounted = (id: bigint): boolean => !this.#counts.has(id);
    this.#prepared = requests
      .filter((request) => leasesOf(request).some(isUncounted))
      .flatMap((request) => [...this.#addedBy(request).keys()].filter(isUncounted));
    for (const [index, id] of this.#prepared.entries()) {
      if (index > 0) yield;
      this.#counts.set(id, yield* this.#countOf(id));
    }
  }

  /** Counts both branches of a transaction, and none of the keys that it detaches. */
  refusalOf(request: Request): ClusterError | undefined {
    if (leasesOf(request).length === 0) return undefined;
    const full = [...this.#addedBy(request)].find(
      ([id, keys]) => finish(this.#countOf(id)) + keys.size > this.#parts.keysMax,
    );
    return full && this.#refusal(full[0], "use another lease");
  }

  /**
   * For a range that is about to be logged.
   * @yields between batches of keys
   */
  *checkRange(range: KeyRange): Work<ClusterError | undefined> {
    const { leases, keysMax } = this.#parts;
    const counts = new Map<bigint, number>();
    let visited = 0;
    for (const id of leases.leasesIn(range)) {
      const known = counts.get(id);
      const count = (known ?? (yield* this.#countOf(id))) + 1;
      if (count > keysMax) return this.#refusal(id, "move some to another lease first");
      counts.set(id, count);
      visited += known === undefined ? count : 1;
      if (visited < keysPerStep) continue;
      visited = 0;
      yield;
    }
    return undefined;
  }

  /** By lease: the logged keys that the request would attach to it. */
  #addedBy(request: Request): ReadonlyMap<bigint, ReadonlySet<string>> {
    const { leases, logs } = this.#parts;
    const added = new Map<bigint, Set<string>>();
    for (const { key: encoded, lease } of putsOf(request)) {
      const key = latin1FromBytes(encoded);
      if (lease === 0n || !logs.holding(key) || leases.leaseOf(key) === lease) continue;
      added.set(lease, (added.get(lease) ?? new Set<string>()).add(key));
    }
    return added;
  }

  #refusal(id: bigint, remedy: string): ClusterError {
    const detail = `${leaseAuthor(id).source} may have ${this.#parts.keysMax}; ${remedy}`;
    return new ClusterError("HISTORY_LEASE_FULL", detail);
  }

  #add(id: bigint, change: number): void {
    const count = this.#counts.get(id);
    if (count !== undefined) this.#keep(id, count + change);
  }

  #keep(id: bigint, count: number): void {
    if (count < keptCountMin) this.#counts.delete(id);
    else this.#counts.set(id, count);
  }

  #dropStale(): void {
    const { all } = this.#parts.logs;
    if (all !== this.#countedFor) this.#counts.clear();
    this.#countedFor = all;
  }

  *#countOf(id: bigint): Work<number> {
    this.#dropStale();
    const count = this.#counts.get(id) ?? (yield* this.#count(id));
    this.#keep(id, count);
    return count;
  }

  *#count(id: bigint): Work<number> {
    const { leases, logs } = this.#parts;
    let count = 0;
    // The lease has no uncounted logged key below this one.
    let next = "";
    for (const { range } of logs.all) {
      if (next >= range.to) continue;
      const keys = leases.keysOf(id, next > range.from ? next : range.from);
      let key = keys.next().value;
      for (; key !== undefined && key < range.to; key = keys.next().value) {
        if (++count % keysPerStep === 0) yield;
      }
      if (key === undefined) break;
      next = key;
    }
    return count;
  }
}

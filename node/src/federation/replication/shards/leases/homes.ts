/**
 * Finds the shard that times a lease. A generated id is even, and begins with a one and the tag of
 * its home. All shards are asked for any other id, such as one that a client chose.
 */
import type { etcd } from "@pyralog/chain/codec";
import { ClusterError } from "#cluster/mvcc";
import { sharedLeaseLimits as limits, type LeaseRecord } from "#cluster/shards";
import { attempted } from "../commit/ask.ts";
import type { ShardLinks } from "../shard-links.ts";
import { tagOf } from "../shard-tag.ts";
import { ask } from "./messages.ts";

const randomBits = 38n;
const marker = 1n << 24n;
const headOf = (shard: etcd.Shard): bigint => marker | BigInt(`0x${tagOf(shard)}`);

export class Homes {
  readonly #links: ShardLinks;
  readonly #cached = new Map<bigint, string>();

  constructor(links: ShardLinks) {
    this.#links = links;
  }

  newId(shard: etcd.Shard): bigint {
    const random = BigInt.asUintN(Number(randomBits), BigInt(this.#links.parts.random()));
    return (headOf(shard) << randomBits) | (random & ~1n);
  }

  /** The shards that the id names; usually one or none. */
  namedBy(id: bigint): readonly etcd.Shard[] {
    const head = id >> randomBits;
    if (id % 2n !== 0n || head < marker) return [];
    return this.#links.shards.state.map.shards.filter((shard) => headOf(shard) === head);
  }

  /** The likely home, without a call. */
  guess(id: bigint): etcd.Shard | undefined {
    const { shards, parts } = this.#links;
    const home = parts.member.machine.shards.leases.recordOf(id)?.home ?? this.#cached.get(id);
    return shards.get(home ?? "") ?? this.namedBy(id)[0];
  }

  /** Undefined if the lease does not exist. @throws ClusterError if its home may be unreachable */
  async find(id: bigint): Promise<etcd.Shard | undefined> {
    this.#cached.delete(id);
    const { shards, parts } = this.#links;
    const all = shards.state.map.shards;
    const named = this.namedBy(id);
    let home = await this.#among(named.length > 0 ? named : all, { id });
    if (home === undefined && named.length > 0 && named[0] !== all[0]) {
      // The root has the leases of a shard that was removed and added again.
      const endMs = parts.monotonicMs + limits.askMsMax;
      home = await attempted(this.#among(all.slice(0, 1), { id, endMs }));
    }
    if (home === undefined) return undefined;
    const [oldest = 0n] = this.#cached.keys();
    if (this.#cached.size >= limits.homesCachedMax) this.#cached.delete(oldest);
    this.#cached.set(id, home.id);
    return home;
  }

  /** The shard's leases and copies with these ids. @throws ClusterError */
  async recordsAt(shard: etcd.Shard, ids: readonly bigint[]): Promise<readonly LeaseRecord[]> {
    const asked = { action: "find", ids: ids.map((id) => ({ id })) } as const;
    return (await ask(this.#links, { ...asked, shard })).leases;
  }

  /** Resolves as soon as the home has answered. */
  #among(
    asked: readonly etcd.Shard[],
    { id, ...timing }: { readonly id: bigint; readonly endMs?: number },
  ): Promise<etcd.Shard | undefined> {
    return new Promise((resolve, reject) => {
      const answers = asked.map(async (shard) => {
        const { leases } = await ask(this.#links, {
          shard,
          ...timing,
          action: "find",
          ids: [{ id }],
        });
        const home = leases[0]?.home;
        if (home === shard.id) resolve(shard);
        // The root is about to take the lease over from a removed shard.
        const isOrphan = home !== undefined && this.#links.shards.get(home) === undefined;
        if (isOrphan) throw new ClusterError("REPLICA_MOVING");
      });
      void Promise.allSettled(answers).then((results) => {
        const failed = results.find((result) => result.status === "rejected");
        return failed === undefined ? resolve(undefined) : reject(failed.reason);
      });
    });
  }
}

/** Serves a client's lease requests on any node of a unified cluster. */
import { latin1FromBytes, type Work } from "@pyralog/chain/base";
import type { etcd } from "@pyralog/chain/codec";
import type { Identity } from "#cluster/auth";
import { ClusterError, requestLimits, type Outcome } from "#cluster/mvcc";
import { leasesOf, putsOf } from "#cluster/replicas";
import { leaseRecordWire, sharedLeaseLimits as limits, type LeaseRecord } from "#cluster/shards";
import { hasCode } from "../../parts.ts";
import type { ShardLinks } from "../shard-links.ts";
import { Homes } from "./homes.ts";
import { attach, grantChosen, type LeaseParts } from "./lease-commits.ts";
import { LeaseDuties } from "./lease-duties.ts";
import { LeaseServer } from "./lease-server.ts";
import { ask, type Asked, type LeaseReply } from "./messages.ts";

type Request = Partial<etcd.InternalRaftRequest>;

export interface LeaseTime {
  /** Seconds; −1 if the lease is gone. */
  readonly ttl: bigint;
  readonly granted: bigint;
  /** In order, if they were asked for. */
  readonly keys: readonly string[];
}

export class ShardLeases {
  readonly duties: LeaseDuties;
  readonly #given: LeaseParts;
  readonly #links: ShardLinks;
  readonly #homes: Homes;

  constructor(given: LeaseParts) {
    this.#given = given;
    this.#links = given.links;
    this.#homes = new Homes(given.links);
    this.duties = new LeaseDuties({ ...given, homes: this.#homes, server: new LeaseServer(given) });
  }

  /** Grants, revokes, or gives shards the leases that `write` needs. @throws ClusterError */
  async propose(request: Request, write: () => Promise<Outcome>): Promise<Outcome> {
    const { leaseGrant, leaseRevoke, header } = request;
    if (leaseGrant !== undefined) return this.#grant(leaseGrant);
    if (leaseRevoke !== undefined) return this.#revoke(leaseRevoke.id, header);
    return this.lend(request, write);
  }

  /** Repeats `write` once the shards of the puts have their leases. @throws ClusterError */
  async lend<Value>(request: Request, write: () => Promise<Value>): Promise<Value> {
    const ids = leasesOf(request);
    if (ids.length === 0) return write();
    const user = this.#checked(request.header);
    const checked = user === "" ? [] : ids;
    await Promise.all(checked.map((id) => this.#atHome({ action: "checkAll", id, user })));
    for (const attached = new Set<string>(); ;) {
      try {
        return await write();
      } catch (error) {
        const isMissing = hasCode(error, ["LEASE_NOT_FOUND"]);
        if (!isMissing || !(await this.#attachAll(request, attached))) throw error;
      }
    }
  }

  /** Resolves with the TTL, or 0 if the lease is gone. @throws ClusterError */
  async keepAlive(id: bigint, who?: Identity): Promise<bigint> {
    return (await this.#atHome({ action: "keepAlive", id, user: this.#checked(who) }))?.ttl ?? 0n;
  }

  /** @throws ClusterError */
  timeToLive({ id, keys }: etcd.LeaseTimeToLiveRequest, who?: Identity): Promise<LeaseTime> {
    return this.#links.routed(async (endMs) => {
      const reply = await this.#atHome({ action: "timeToLive", id });
      const [lease] = reply?.leases ?? [];
      if (reply === undefined || lease === undefined) return { ttl: -1n, granted: 0n, keys: [] };
      const time = { ttl: reply.ttl, granted: BigInt(lease.ttl), keys: [] };
      if (!keys || reply.ttl < 0n) return time;
      const shards = [lease.home, ...lease.guests].flatMap(
        (one) => this.#links.shards.get(one) ?? [],
      );
      const asked = { action: "keys", id, user: this.#checked(who), endMs } as const;
      const listed = { bytes: 0, mapVersion: reply.mapVersion };
      const lists = await Promise.all(
        shards.map((shard) => this.#keysAt({ ...asked, shard }, listed)),
      );
      return { ...time, keys: lists.flat().toSorted() };
    });
  }

  /** The leases of all shards. @throws ClusterError */
  async list(who?: Identity): Promise<readonly bigint[]> {
    const { shards } = this.#links.shards.state.map;
    return (await Promise.all(shards.map((one) => this.#listAt(one, this.#checked(who))))).flat();
  }

  /** On a move's target: gets copies of the source's leases. @throws ClusterError */
  async hold(source: string, records: readonly LeaseRecord[]): Promise<void> {
    const { parts, shards } = this.#links;
    const { self: guest } = shards.state;
    const { leases, shards: state } = parts.member.machine;
    // A copy that is being revoked may be of an earlier lease with that id.
    const isHeld = (id: bigint): boolean =>
      leases.copies.has(id) &&
      state.commits.checkFree({ leaseGrant: { id, ttl: 0n } }) === undefined;
    const wanted = records.filter(({ id, home }) => home !== guest && !isHeld(id));
    const twin = wanted.find(({ id }) => leases.get(id) !== undefined && !leases.copies.has(id));
    if (twin !== undefined) throw new ClusterError("LEASE_ID_CLASH", twin.id.toString(16));
    for (const [home, all] of Map.groupBy(wanted, (record) => record.home)) {
      for (const ids of batchesOf(all.map(({ id }) => id))) {
        const asked = { home, guest, leases: ids.map(recordOf), isAdoption: false };
        const held = new Set((await attach(this.#given, asked)).map(({ id }) => id));
        await this.#awaitEnds(
          source,
          ids.filter((id) => !held.has(id)),
        );
      }
    }
  }

  /** The keys of leases that have ended may move only once their deletions will follow them. */
  async #awaitEnds(source: string, ids: readonly bigint[]): Promise<void> {
    const shard = this.#links.shards.get(source);
    if (shard === undefined || ids.length === 0) return;
    await this.#links.routed(async () => {
      const left = await this.#homes.recordsAt(shard, ids);
      if (left.length > 0) throw new ClusterError("REPLICA_MOVING");
    });
  }

  /** On the root: copies a shard's leases, to adopt them once it has left. @throws ClusterError */
  async inherit(shard: etcd.Shard): Promise<void> {
    const { self: guest } = this.#links.shards.state;
    for (const batch of batchesOf(await this.#listAt(shard, ""))) {
      await attach(this.#given, {
        home: shard.id,
        guest,
        leases: batch.map(recordOf),
        isAdoption: false,
      });
    }
  }

  /** The user whose permissions other shards must check; empty for an administrator. */
  #checked(who: Identity | undefined): string {
    const { access } = this.#links.parts.member.machine.auth;
    const error = who && access.administer(who);
    if (error?.code === "USER_EMPTY") throw error;
    return error === undefined ? "" : (who?.username ?? "");
  }

  async #grant(request: etcd.LeaseGrantRequest): Promise<Outcome> {
    const { self } = this.#links.shards;
    if (self === undefined) throw new ClusterError("SHARD_UNLISTED");
    // An id that looks generated is searched only on the shard that it names.
    const [named] = this.#homes.namedBy(request.id);
    const isChosen = request.id !== 0n && named === undefined;
    const granted = await (isChosen
      ? this.#grantChosen(request)
      : this.#grantAt(named ?? self, request));
    const response = { header: undefined, ...granted, error: "" };
    return { kind: "leaseGrant", response, revision: this.#links.parts.clock.floor };
  }

  async #grantChosen({ id, ttl }: etcd.LeaseGrantRequest): Promise<etcd.LeaseGrantRequest> {
    await grantChosen(this.#given, { id, ttl });
    const lease = this.#links.parts.member.machine.leases.get(id);
    return { id, ttl: lease === undefined ? ttl : BigInt(lease.ttl) };
  }

  async #grantAt(
    home: etcd.Shard,
    { id: chosen, ttl }: etcd.LeaseGrantRequest,
  ): Promise<etcd.LeaseGrantRequest> {
    for (;;) {
      const id = chosen === 0n ? this.#homes.newId(home) : chosen;
      try {
        const reply = await this.#links.routed(async (endMs) => {
          if (chosen !== 0n && (await this.#homes.find(id))) throw new ClusterError("LEASE_EXISTS");
          return ask(this.#links, { shard: home, action: "grant", id, ttl, endMs });
        });
        return { id, ttl: reply.ttl };
      } catch (error) {
        if (chosen !== 0n || !hasCode(error, ["LEASE_EXISTS"])) throw error;
      }
    }
  }

  async #revoke(id: bigint, who: Identity | undefined): Promise<Outcome> {
    const reply = await this.#atHome({ action: "revoke", id, user: this.#checked(who) });
    if (reply === undefined) throw new ClusterError("LEASE_NOT_FOUND");
    return { kind: "leaseRevoke", response: { header: undefined }, revision: reply.revision };
  }

  /** Undefined if the lease does not exist. */
  #atHome(asked: Asked & { readonly id: bigint }): Promise<LeaseReply | undefined> {
    return this.#links.routed(async (endMs) => {
      const at = async (home: etcd.Shard | undefined): Promise<LeaseReply | undefined> => {
        try {
          return home && (await ask(this.#links, { shard: home, ...asked, endMs }));
        } catch (error) {
          if (!hasCode(error, ["LEASE_NOT_FOUND"])) throw error;
          return undefined;
        }
      };
      return (await at(this.#homes.guess(asked.id))) ?? at(await this.#homes.find(asked.id));
    });
  }

  /** Resolves with whether a shard has got a lease that it had not got for this request yet. */
  async #attachAll(request: Request, attached: Set<string>): Promise<boolean> {
    const { size } = attached;
    const wanted = await this.#links.parts.inSlices(this.#leasesByShard(request));
    for (const [guest, ids] of wanted) {
      const fresh = [...ids].filter((id) => !attached.has(`${guest}/${id}`));
      const find = (id: bigint): Promise<etcd.Shard | undefined> =>
        this.#links.routed(() => this.#homes.find(id));
      const homes = await Promise.all(fresh.map(find));
      for (const [home, all] of Map.groupBy(fresh, (_, at) => homes[at]?.id ?? guest)) {
        if (home === guest) continue;
        const leases = all.map(recordOf);
        const held = await attach(this.#given, { home, guest, leases, isAdoption: false });
        for (const { id } of held) attached.add(`${guest}/${id}`);
      }
    }
    return attached.size > size;
  }

  /** @yields between puts */
  *#leasesByShard(request: Request): Work<ReadonlyMap<string, ReadonlySet<bigint>>> {
    const wanted = new Map<string, Set<bigint>>();
    for (const { key, lease } of putsOf(request)) {
      if (lease === 0n) continue;
      const from = latin1FromBytes(key);
      for (const { shard } of this.#links.shards.piecesOf({ from, to: `${from}\0` })) {
        wanted.set(shard.id, (wanted.get(shard.id) ?? new Set<bigint>()).add(lease));
      }
      yield;
    }
    return wanted;
  }

  async #keysAt(
    asked: Parameters<typeof ask>[1],
    listed: { bytes: number; readonly mapVersion: number },
  ): Promise<readonly string[]> {
    const pages: (readonly string[])[] = [];
    for (let fromKey = ""; ;) {
      const { keys, more, mapVersion } = await ask(this.#links, { ...asked, fromKey });
      // Keys that moved between two answers may be in neither.
      if (mapVersion !== listed.mapVersion) throw new ClusterError("REPLICA_MOVING");
      pages.push(keys);
      for (const key of keys) listed.bytes += key.length;
      if (listed.bytes > requestLimits.responseBytesMax)
        throw new ClusterError("RESPONSE_TOO_LARGE");
      if (!more) return pages.flat();
      fromKey = `${keys.at(-1)}\0`;
    }
  }

  async #listAt(shard: etcd.Shard, user: string): Promise<readonly bigint[]> {
    const found: bigint[] = [];
    for (let afterId: Asked["afterId"]; ;) {
      const { ids, more } = await ask(this.#links, { shard, action: "list", user, afterId });
      for (const { id } of ids) found.push(id);
      if (!more) return found;
      afterId = ids.at(-1);
    }
  }
}

const recordOf = (id: bigint): LeaseRecord => ({
  ...leaseRecordWire.empty(),
  id,
});

function batchesOf(ids: readonly bigint[]): readonly (readonly bigint[])[] {
  const { batchMax } = limits;
  const length = Math.ceil(ids.length / batchMax);
  return Array.from({ length }, (_, at) => ids.slice(at * batchMax, (at + 1) * batchMax));
}

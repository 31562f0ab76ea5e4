/** One member's part in sharding: handles requests from operators and from other shards. */
import { etcd } from "@pyralog/chain/codec";
import { ClusterError, featureLevel } from "#cluster/mvcc";
import { LinkError, type ClusterNetwork } from "#ports";
import type { Administration } from "../administration.ts";
import type { Calls } from "../calls.ts";
import { linkLimits } from "../limits.ts";
import { checkAdoption } from "./check-adoption.ts";
import { ClientFloors } from "./client-floors.ts";
import { Transactions } from "./commit/transactions.ts";
import { attempt, hasCode, type Parts } from "../parts.ts";
import { ShardLeases } from "./leases/shard-leases.ts";
import { LocalShard } from "./local-shard.ts";
import {
  changed,
  invalid,
  moveAsked,
  partnerOf,
  shardNamed,
  unified,
  withMove,
  withMoveEnded,
  withoutLostShard,
  withoutShard,
  withShard,
} from "./map-changes.ts";
import {
  reportWire,
  syncWire,
  type Measure,
  type Report,
  type ShardCall,
  type Sync,
} from "./messages.ts";
import { Balancer } from "./moves/balancer.ts";
import { MoveRequests } from "./moves/move-requests.ts";
import { Mover } from "./moves/mover.ts";
import { ShardReads } from "./reads/shard-reads.ts";
import { callShard, RootShard } from "./root-shard.ts";
import { ShardBulk } from "./shard-bulk.ts";
import { ShardHistory } from "./shard-history.ts";
import { ShardLinks } from "./shard-links.ts";
import { ShardUsers } from "./shard-users.ts";

const actions = ["list", "add", "move", "remove", "skip", "balance", "progress", "cancel"] as const;
export type ShardAction = (typeof actions)[number];

export class Sharding {
  readonly links: ShardLinks;
  readonly reads: ShardReads;
  readonly transactions: Transactions;
  readonly floors: ClientFloors;
  readonly leases: ShardLeases;
  readonly users: ShardUsers;
  readonly bulk: ShardBulk;
  readonly history: ShardHistory;
  readonly #parts: Parts;
  readonly #calls: Calls;
  readonly #local: LocalShard;
  readonly #root: RootShard;
  readonly #mover: Mover;
  readonly #moves: MoveRequests;
  readonly #balancer: Balancer;

  constructor(given: { parts: Parts; calls: Calls; admin: Administration }) {
    this.#parts = given.parts;
    this.#calls = given.calls;
    this.links = new ShardLinks(given.parts, given.calls);
    this.reads = new ShardReads(this.links);
    this.transactions = new Transactions(this.links, () => this.leases);
    this.#local = new LocalShard(this.links, given.admin);
    this.floors = new ClientFloors(this.links, this.reads);
    this.leases = new ShardLeases({ links: this.links, transactions: this.transactions });
    this.users = new ShardUsers(this.links, () => this.syncAll());
    this.bulk = new ShardBulk(this.links, this.transactions);
    this.history = new ShardHistory(this.links);
    this.#root = new RootShard({ ...given, local: this.#local });
    this.#mover = new Mover(this.links, { local: this.#local, leases: this.leases });
    this.#moves = new MoveRequests({
      ...given,
      local: this.#local,
      root: this.#root,
      load: (measure) => this.#load(measure),
      map: () => this.#map(),
      change: (next) => this.#change(next),
    });
    this.#balancer = new Balancer(given.parts, this.#moves);
  }

  get described(): etcd.ShardsResponse {
    const { map, self, unheard } = this.#local.shards.state;
    return { ...etcd.shardsResponseWire.empty(), map, self, unheard };
  }

  tick(): void {
    const { shards } = this.#local;
    if (shards.isUnified) this.transactions.tick();
    this.reads.tick();
    if (!shards.isSharded || !this.#parts.isLeader) return this.#root.follow();
    this.#local.lead();
    this.#mover.lead();
    if (shards.isUnified) this.leases.duties.lead();
    if (shards.isRoot) this.#root.lead();
    if (shards.isRoot) this.#balancer.lead();
  }

  /** The caller has checked that an administrator asks. @throws ClusterError */
  async join(root: string): Promise<void> {
    const { self } = await this.#network();
    const shard = await this.#resolve(root);
    if (shard.id === self.id) throw invalid("this cluster is the root; name another one");
    await this.#local.command({ join: shard });
  }

  /** Runs at the root, wherever an administrator asks. @throws ClusterError */
  async administer(action: ShardAction, request: etcd.ShardRequest): Promise<etcd.ShardsResponse> {
    const root = this.#otherRoot;
    if (root !== undefined) {
      const asked = { action, request: etcd.shardRequestWire.encode(request) };
      const isLong = action === "move" || request.drains;
      const timeoutMs = isLong
        ? linkLimits.moveMsMax
        : linkLimits.measureMsMax + linkLimits.adminMsMax;
      const value = await callShard(this.#calls, { shard: root, timeoutMs, ...asked });
      return { ...etcd.shardsResponseWire.decode(value), self: this.described.self };
    }
    if (action === "list") return this.#list(request.sampleMs);
    if (action === "progress") {
      const progress = await this.#moves.progress();
      return { ...this.described, progress };
    }
    if (action !== "skip") await this.#hearAll();
    if (action === "cancel") return { ...this.described, map: await this.#moves.cancel(request) };
    return action === "balance" ? this.#balance(request) : this.#act(action, request);
  }

  async #act(action: ShardAction, request: etcd.ShardRequest): Promise<etcd.ShardsResponse> {
    if (request.drains && request.isForced) throw invalid("a lost shard cannot be drained");
    if (request.isDryRun) return this.#simulate(action, request);
    if (action === "add") await this.#add(request.shard);
    if (action === "move") {
      await this.#unify();
      await this.#moves.move(moveAsked(await this.#map(), request));
    }
    if (action === "remove") await this.#remove(request);
    if (action === "skip") await this.#skip(request);
    await this.syncAll();
    await this.#unify();
    return this.described;
  }

  /** Resolves with the reports. A shard that is down gets the map when it returns. */
  async syncAll(): Promise<readonly (Report | undefined)[] | undefined> {
    const syncs = this.described.map.shards.map((shard) => attempt(this.#root.sync(shard)));
    return this.#parts.within(linkLimits.describeMsMax, Promise.all(syncs));
  }

  /** Does at once what the root's leader would do a moment later. */
  async #unify(): Promise<void> {
    if (this.described.map.isUnified || this.described.unheard.length > 0) return;
    await this.#change(async (map) => unified(map, (await this.syncAll()) ?? [undefined]));
    if (this.described.map.isUnified) await this.syncAll();
  }

  /** IDs have no node bits, so only the root issues them. Undefined on the root itself. */
  allocateIds(allocateIds: etcd.AllocateIdsRequest): Promise<bigint> | undefined {
    const shard = this.#otherRoot;
    if (shard === undefined) return undefined;
    const answer = callShard(this.#calls, { shard, allocateIds });
    return answer.then((value) => etcd.allocateIdsResponseWire.decode(value).first);
  }

  /** Answers another shard, after a read barrier. @throws ClusterError */
  async serve(peer: string, call: ShardCall): Promise<Uint8Array> {
    const { sync, measure } = call;
    const { shards } = this.#local;
    if (peer === shards.state.map.shards[0]?.id) {
      if (sync !== undefined) return reportWire.encode(await this.#follow(sync));
      return etcd.shardLoadWire.encode(await this.#load(measure));
    }
    if (!shards.isRoot || shards.get(peer) === undefined) throw new ClusterError("SHARD_UNLISTED");
    return this.#serveAsRoot(call);
  }

  async #follow(sync: Sync): Promise<Report> {
    const report = await this.#local.sync(sync);
    this.reads.followCompaction(sync.compactRevision);
    return report;
  }

  async #serveAsRoot(call: ShardCall): Promise<Uint8Array> {
    const { allocateIds } = call;
    const first = allocateIds && (await this.#parts.member.allocateIds?.(allocateIds));
    if (allocateIds !== undefined && first !== undefined) {
      return etcd.allocateIdsResponseWire.encode({ first, count: allocateIds.count });
    }
    const action = actions.find((one) => one === call.action);
    if (action === undefined) throw new ClusterError("REPLICA_PEER_INVALID");
    const request = etcd.shardRequestWire.decode(call.request);
    return etcd.shardsResponseWire.encode(await this.administer(action, request));
  }

  get #otherRoot(): etcd.Shard | undefined {
    const { shards } = this.#local;
    return shards.isRoot ? undefined : shards.state.map.shards[0];
  }

  /** An unsharded cluster is the root of a map without other shards. */
  async #map(): Promise<etcd.ShardMap> {
    const { id, name } = (await this.#network()).self;
    const { map } = this.described;
    const alone = [{ id, name, endpoints: this.#local.endpoints, slot: 0 }];
    return map.shards.length > 0 ? map : { ...map, shards: alone };
  }

  async #list(sampleMs: number): Promise<etcd.ShardsResponse> {
    const map = await this.#map();
    const loads = await this.#moves.loads(map, { sampleMs, byRanges: false });
    return { ...this.described, map, loads, progress: await this.#moves.progress() };
  }

  async #balance(request: etcd.ShardRequest): Promise<etcd.ShardsResponse> {
    if (request.auto !== "") await this.#moves.switchBalancer(request);
    const map = await this.#map();
    const planned = request.auto === "" ? await this.#moves.plan(map, request) : {};
    return { ...this.described, map, ...planned };
  }

  async #load(measure: Measure = { sampleMs: 0, byRanges: false }): Promise<etcd.ShardLoad> {
    return { ...(await this.#local.measure(measure)), inDoubt: this.transactions.recovery.list() };
  }

  /** @throws ClusterError while a restored root cannot reach a shard */
  async #hearAll(): Promise<void> {
    const { shards } = this.#local;
    const unheard = shards.state.unheard.flatMap((id) => shards.get(id) ?? []);
    await Promise.all(unheard.map((shard) => attempt(this.#root.sync(shard))));
    const error = shards.checkHeard();
    if (error !== undefined) throw error;
  }

  /**
   * Ends a restored root's wait for the shard, the shard's refusal of missing keys, or a move
   * between it and another lost one. Lists the shard as reachable if it is not taken for lost.
   */
  async #skip({ shard: text, isDryRun }: etcd.ShardRequest): Promise<etcd.ShardLoad[]> {
    const shard = shardNamed(await this.#map(), text);
    if (this.described.unheard.includes(shard.id)) {
      if (!isDryRun) await this.#local.command({ heard: shard.id });
      return [];
    }
    const report = await this.#reach(shard);
    if (report?.isMissingKeys === true) {
      if (!isDryRun) await this.#root.sync(shard, { acceptsLoss: true });
      return [{ ...etcd.shardLoadWire.empty(), shard: shard.id, isReachable: true }];
    }
    await this.#change(async (map) => {
      const partner = partnerOf(map, shard);
      if (partner === undefined || report !== undefined) {
        throw invalid(`the root is not waiting for ${shard.name}`);
      }
      if ((await this.#reach(shardNamed(map, partner))) !== undefined) {
        throw invalid(`if ${shard.name} is lost for good, run shard remove ${shard.name} --force`);
      }
      return isDryRun ? undefined : changed(withMoveEnded(map, undefined), {});
    });
    return [];
  }

  /** Resolves with undefined if the shard does not answer. */
  #reach(shard: etcd.Shard, takeOver = 0): Promise<Report | undefined> {
    return this.#root.sync(shard, { takeOver }).catch((error: unknown) => {
      if (!hasCode(error, ["REPLICA_UNREACHABLE"])) throw error;
      return undefined;
    });
  }

  /** A dry run: validates the change against the map without applying it. */
  async #simulate(action: ShardAction, request: etcd.ShardRequest): Promise<etcd.ShardsResponse> {
    const map = await this.#map();
    const { shard, drains } = request;
    if (action === "remove" && drains) {
      const plan = await this.#moves.planDrain(map, shardNamed(map, shard));
      return { ...this.described, map, plan };
    }
    if (action === "add") await this.#resolve(shard);
    if (action === "move") withMove(map, moveAsked(map, request));
    if (action === "remove") await this.#without(map, request);
    const loads = action === "skip" ? await this.#skip(request) : [];
    return { ...this.described, map, loads };
  }

  async #add(text: string): Promise<void> {
    const shard = await this.#resolve(text);
    if ((await this.#map()).shards.some(({ id }) => id === shard.id)) return;
    const sync = syncWire.empty();
    const value = await callShard(this.#calls, { shard, sync }).catch((error: unknown) => {
      if (!hasCode(error, ["SHARD_UNLISTED"])) throw error;
      throw invalid(`${shard.name} has not joined this root; give shard add its data endpoint`);
    });
    const report = reportWire.decode(value);
    const { endpoints, newer, level } = report;
    await checkAdoption(this.#parts, { shard, report });
    await this.#change((map) => {
      if (map.isUnified && level < featureLevel.recovery) {
        throw new ClusterError("FEATURE_LEVEL_LOW", `upgrade all members of ${shard.name} first`);
      }
      const next = withShard(map, { shard: { ...shard, endpoints }, known: newer });
      return { ...next, revisionFloor: Math.max(map.revisionFloor, this.#parts.clock.floor) };
    });
  }

  async #remove(request: etcd.ShardRequest): Promise<void> {
    const shard = shardNamed(await this.#map(), request.shard);
    if (request.drains) await this.#moves.drain(shard);
    await this.#change((map) => this.#without(map, { ...request, shard: shard.id }));
    if (!request.isForced) await attempt(this.#root.sync(shard));
  }

  async #without(map: etcd.ShardMap, request: etcd.ShardRequest): Promise<etcd.ShardMap> {
    const shard = shardNamed(map, request.shard);
    if (!request.isForced || shard === map.shards[0]) {
      const next = withoutShard(map, shard);
      // Without it, the root still adopts the leases that have keys.
      if (map.isUnified && !request.isDryRun) await attempt(this.leases.inherit(shard));
      await this.transactions.checkRemovable(shard);
      return next;
    }
    if ((await this.#reach(shard)) !== undefined) {
      throw invalid(`${shard.name} answers; move its prefixes, and remove it without --force`);
    }
    const id = partnerOf(map, shard);
    if (id === undefined) return withoutLostShard(map, shard);
    // The end of a move deletes a copy that is not served, so the survivor takes over first.
    const partner = shardNamed(map, id);
    const report = await this.#reach(partner, request.isDryRun ? 0 : map.move?.number);
    if (report === undefined) {
      const remedy = `start it, or, if it is lost too, run shard skip ${partner.name}`;
      throw invalid(
        `${partner.name} may have the keys that were moving, and does not answer; ${remedy}`,
      );
    }
    return withoutLostShard(withMoveEnded(map, report.isServing ? id : undefined), shard);
  }

  /** Changes the map, and retries if it was changed concurrently. */
  async #change(
    next: (map: etcd.ShardMap) => Promise<etcd.ShardMap | undefined> | etcd.ShardMap,
  ): Promise<void> {
    for (;;) {
      const before = await this.#map();
      const map = await next(before);
      try {
        if (map !== undefined) await this.#local.command({ map });
        return;
      } catch (error) {
        const isOvertaken = this.described.map.version > before.version;
        if (!isOvertaken || !hasCode(error, ["SHARD_BUSY"])) throw error;
      }
    }
  }

  async #resolve(text: string): Promise<etcd.Shard> {
    try {
      const { id, name } = await (await this.#network()).resolve(text);
      return { id, name, endpoints: [], slot: 0 };
    } catch (error) {
      throw error instanceof LinkError ? invalid(error.message) : error;
    }
  }

  async #network(): Promise<ClusterNetwork> {
    const { remoteRefusal, network: opening } = this.#parts.given;
    if (remoteRefusal !== undefined) throw new ClusterError("ENGINE_UNSUPPORTED", "shards");
    const network = await this.#parts.within(linkLimits.forwardMsMax, opening);
    if (network === undefined) throw new ClusterError("REPLICATION_OFF");
    return network;
  }
}

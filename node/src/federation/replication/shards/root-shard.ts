/**
 * The root's leader gives every shard the map and the users, and ends a move when its shards
 * report. A move is in the map, so the next leader carries it on.
 */
import { hexFromBytes } from "@pyralog/chain/base";
import type { etcd } from "@pyralog/chain/codec";
import { sha256 } from "@pyralog/chain/crypto";
import { ClusterError } from "#cluster/mvcc";
import { LinkError } from "#ports";
import type { Calls } from "../calls.ts";
import { linkLimits } from "../limits.ts";
import type { Parts } from "../parts.ts";
import { tablesToCopy } from "./copy-tables.ts";
import type { LocalShard } from "./local-shard.ts";
import { afterReports, changed, unified } from "./map-changes.ts";
import { reportWire, shardCallWire, type Report, type ShardCall, type Sync } from "./messages.ts";

export interface ShardParts {
  readonly parts: Parts;
  readonly calls: Calls;
  readonly local: LocalShard;
}

interface Contact {
  report?: Report;
  heardAtMs: number;
  dueMs: number;
  isBusy: boolean;
}

/** @throws ClusterError */
export async function callShard(
  calls: Calls,
  asked: { readonly shard: etcd.Shard; readonly timeoutMs?: number } & Partial<ShardCall>,
): Promise<Uint8Array> {
  const { shard, timeoutMs = linkLimits.forwardMsMax, ...fields } = asked;
  const call = { shard: { ...shardCallWire.empty(), ...fields } };
  try {
    return await calls.call({ cluster: shard.id, call, timeoutMs });
  } catch (error) {
    throw error instanceof LinkError ? new ClusterError("REPLICA_UNREACHABLE", shard.name) : error;
  }
}

export class RootShard {
  readonly #given: ShardParts;
  readonly #contacts = new Map<string, Contact>();
  #users:
    | { readonly at: string; readonly digest: string; readonly snapshot: Uint8Array }
    | undefined;
  #isChanging = false;

  constructor(given: ShardParts) {
    this.#given = given;
  }

  /** Brings one shard up to date. @throws ClusterError */
  async sync(
    shard: etcd.Shard,
    { map = this.#map, ...asked }: Partial<Pick<Sync, "map" | "takeOver" | "acceptsLoss">> = {},
  ): Promise<Report> {
    const { parts, calls, local } = this.#given;
    await parts.member.readBarrier();
    const contact = this.#contactOf(shard.id);
    const { version } = map;
    const users = this.#copiedUsers();
    const sync: Sync = {
      tables: tablesToCopy(parts, contact.report),
      version,
      map: contact.report?.version === version ? undefined : map,
      users: contact.report?.usersDigest === users.digest ? undefined : users,
      takeOver: 0,
      acceptsLoss: false,
      revisionFloor: parts.clock.floor,
      compactRevision: Math.max(0, parts.member.machine.compactRevision),
      ...asked,
    };
    const report =
      shard.id === local.shards.state.self
        ? await local.sync({ ...sync, map: undefined, users: undefined, tables: undefined })
        : reportWire.decode(await callShard(calls, { shard, sync }));
    Object.assign(contact, { report, heardAtMs: parts.monotonicMs });
    if (map.isUnified) parts.clock.observe(report.revision);
    if (report.newer !== undefined && report.newer.version > this.#map.version) {
      await local.command({ map: report.newer, isCopy: true });
    }
    if (local.shards.state.unheard.includes(shard.id)) await local.command({ heard: shard.id });
    return report;
  }

  /** Called on every tick of the root's leader. */
  lead(): void {
    const { parts } = this.#given;
    const { shards, move, version } = this.#map;
    const { digest } = this.#copiedUsers();
    for (const [index, shard] of shards.entries()) {
      const contact = this.#contactOf(shard.id);
      const { report, isBusy, dueMs } = contact;
      const isStale = report?.version !== version || (index > 0 && report.usersDigest !== digest);
      const isUrgent = isStale || move?.from === shard.id || move?.to === shard.id;
      const isDue = parts.monotonicMs >= dueMs + (isUrgent ? 0 : linkLimits.shardSyncMs);
      if (!isBusy && isDue) parts.spawn(this.#contact(shard, contact));
    }
    this.#advance();
  }

  /** The unified map, if the shards' last reports allow it and it is not in force yet. */
  #unified(): etcd.ShardMap | undefined {
    const map = this.#map;
    if (map.isUnified) return undefined;
    return unified(
      map,
      map.shards.map(({ id }) => this.#contacts.get(id)?.report),
    );
  }

  /** Called on followers: forgets the contacts, since another leader may change the shards. */
  follow(): void {
    if (this.#contacts.size > 0) this.#contacts.clear();
  }

  get #map(): etcd.ShardMap {
    return this.#given.local.shards.state.map;
  }

  async #contact(shard: etcd.Shard, contact: Contact): Promise<void> {
    const { parts } = this.#given;
    let pauseMs: number = linkLimits.reconnectMs;
    contact.isBusy = true;
    try {
      await this.sync(shard);
      pauseMs = 0;
      this.#advance();
    } finally {
      Object.assign(contact, { isBusy: false, dueMs: parts.monotonicMs + pauseMs });
    }
  }

  #advance(): void {
    const { parts, local } = this.#given;
    if (this.#isChanging || local.shards.state.unheard.length > 0) return;
    const map = this.#afterMove() ?? this.#unified() ?? this.#withEndpoints();
    if (map === undefined) return;
    this.#isChanging = true;
    parts.spawn(local.command({ map }).finally(() => (this.#isChanging = false)));
  }

  #afterMove(): etcd.ShardMap | undefined {
    const map = this.#map;
    const { move } = map;
    if (move === undefined) return undefined;
    const { parts, local } = this.#given;
    const [source, target] = [this.#contactOf(move.from), this.#contactOf(move.to)];
    const next = afterReports(map, { source: source.report, target: target.report });
    const isSilent = parts.monotonicMs - target.heardAtMs > linkLimits.moveFailingMsMax;
    if (next !== undefined || !isSilent || move.failure !== "") return next;
    const failure = `${local.shards.get(move.to)?.name} does not answer`;
    return changed(map, { move: { ...move, failure } });
  }

  /** Adds the shards' endpoints to the map, once all have this version and so reported them. */
  #withEndpoints(): etcd.ShardMap | undefined {
    const map = this.#map;
    const reports = map.shards.map(({ id }) => this.#contacts.get(id)?.report);
    if (reports.some((report) => report?.version !== map.version)) return undefined;
    const shards = map.shards.map((shard, index) => {
      const endpoints = reports[index]?.endpoints ?? [];
      return endpoints.join() === shard.endpoints.join() ? shard : { ...shard, endpoints };
    });
    const isSame = shards.every((shard, index) => shard === map.shards[index]);
    return isSame ? undefined : changed(map, { shards });
  }

  #contactOf(id: string): Contact {
    const nowMs = this.#given.parts.monotonicMs;
    const contact = this.#contacts.get(id) ?? { heardAtMs: nowMs, dueMs: nowMs, isBusy: false };
    this.#contacts.set(id, contact);
    return contact;
  }

  #copiedUsers(): { readonly digest: string; readonly snapshot: Uint8Array } {
    const { auth } = this.#given.parts.member.machine;
    const { isUnified } = this.#map;
    const at = `${auth.revision} ${auth.isEnabled} ${isUnified}`;
    if (this.#users?.at !== at) {
      const snapshot = auth.snapshot({ hasEpoch: isUnified });
      this.#users = { at, snapshot, digest: hexFromBytes(sha256(snapshot)) };
    }
    return this.#users;
  }
}

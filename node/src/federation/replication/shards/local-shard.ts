/** Every shard applies the root's map and users, reports, and ends an older move. */
import { latin1FromBytes } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { ClusterError } from "#cluster/mvcc";
import { shardCommandWire, type ShardCommand, type Shards } from "#cluster/replicas";
import { moveCommandWire } from "#cluster/shards";
import type { Administration } from "../administration.ts";
import { checkMovable } from "../handshake.ts";
import { linkLimits } from "../limits.ts";
import { hasCode, isExpected, type Parts } from "../parts.ts";
import { copyTables } from "./copy-tables.ts";
import type { Measure, Report, Sync } from "./messages.ts";
import type { ShardLinks } from "./shard-links.ts";

const sampleBatchBytes = 256 * 1024;

export class LocalShard {
  readonly #parts: Parts;
  readonly #links: ShardLinks;
  readonly #admin: Administration;
  #isPulling = false;

  constructor(links: ShardLinks, admin: Administration) {
    this.#parts = links.parts;
    this.#links = links;
    this.#admin = admin;
  }

  get shards(): Shards {
    return this.#parts.replicas.routes.shards;
  }

  get endpoints(): readonly string[] {
    const members = this.#parts.member.members?.() ?? [];
    return members.filter(({ isLearner }) => !isLearner).flatMap(({ clientUrls }) => clientUrls);
  }

  /** @throws ClusterError */
  async command(fields: Partial<ShardCommand>): Promise<void> {
    const { self } = await this.#parts.given.network;
    await this.#parts.command({ shard: { ...shardCommandWire.empty(), self: self.id, ...fields } });
  }

  /** The caller has passed a read barrier. @throws ClusterError */
  async sync(sync: Sync): Promise<Report> {
    const { version, map, users, takeOver, acceptsLoss, revisionFloor } = sync;
    // A restore of all shards to one revision must not find a map without the moves that it ends.
    this.#parts.clock.observe(revisionFloor);
    // Before the map, which may bring keys of a strict table.
    await copyTables(this.#parts, sync.tables);
    const before = this.shards.state;
    const isNew =
      (map !== undefined && map.version > before.map.version) ||
      (users !== undefined && users.digest !== before.usersDigest);
    if (isNew) await this.command({ map, users, isCopy: true });
    await this.#endWaiting(version);
    await this.#takeOver(takeOver);
    if (acceptsLoss && before.missing.length > 0) await this.command({ acceptsLoss });
    if (this.shards.isUnified) await this.#parts.clock.advance(revisionFloor);
    return this.#report(version);
  }

  #report(version: number): Report {
    const { moving, state } = this.shards;
    const { transfer, progress } = this.#parts.member.machine.shards.moves;
    const isServing = transfer?.isSource === true ? !state.isHandedOver : state.isHandedOver;
    return {
      revision: this.#parts.member.machine.revision,
      version: state.map.version,
      usersDigest: state.usersDigest,
      tablesDigest: this.#parts.member.machine.tables.digest,
      endpoints: this.endpoints,
      move: state.map.move?.number ?? 0,
      hasReplica: moving !== undefined,
      isServing: transfer === undefined ? moving?.isServing === true : isServing,
      isCancelled: (state.map.move?.failure ?? "") !== "",
      progress,
      failure: state.failure,
      level: this.#parts.level,
      isMissingKeys: state.missing.length > 0,
      newer: state.map.version > version ? state.map : undefined,
    };
  }

  async #takeOver(number: number): Promise<void> {
    const { moving, state } = this.shards;
    if (state.map.move?.number !== number) return;
    if (state.map.move.span !== undefined) {
      const takeOver = { ...moveCommandWire.empty(), number, takeOver: true };
      return void (await this.#links.command("moves", moveCommandWire.encode(takeOver)));
    }
    if (moving?.isServing !== false) return;
    checkMovable({ name: moving.self.name, level: this.#parts.level });
    await this.command({ takeOver: number });
    // The root would end the move, and so drop the copy, if it were reported as not served.
    while (this.shards.moving?.takeover !== undefined) {
      if (this.#parts.isClosed) throw new ClusterError("STOPPED");
      await this.#parts.changed(moving.key);
    }
  }

  /** A root that does not know of a restore leaves the map out of its first call. */
  async #endWaiting(rootVersion: number): Promise<void> {
    const { isRoot, state } = this.shards;
    const [heard] = state.unheard;
    if (isRoot || heard === undefined || state.map.version < rootVersion) return;
    await this.command({ heard });
  }

  /** Counts writes by watching all keys for `sampleMs`. */
  async measure({ sampleMs, byRanges }: Measure): Promise<etcd.ShardLoad> {
    const parts = this.#parts;
    const written = new Map<string, number>();
    const everything = { key: Uint8Array.of(0), rangeEnd: Uint8Array.of(0) };
    const request = { ...etcd.watchCreateRequestWire.empty(), ...everything };
    const watcher = parts.member.machine.watch(request, () => undefined);
    try {
      const endMs = parts.monotonicMs + Math.min(sampleMs, linkLimits.sampleMsMax);
      while (parts.monotonicMs < endMs) {
        const batch = watcher.take(sampleBatchBytes);
        for (const { kv } of batch?.kind === "events" ? batch.events : []) {
          const key = kv === undefined ? "" : latin1FromBytes(kv.key);
          written.set(key, (written.get(key) ?? 0) + 1);
        }
        await (batch === undefined ? parts.sleep(linkLimits.retryMs) : parts.given.timers.pause());
      }
    } finally {
      watcher.cancel();
    }
    const { machine } = parts.member;
    const check = (): void => {
      if (parts.isClosed || machine !== parts.member.machine) throw new ClusterError("STOPPED");
    };
    const load = {
      ...etcd.shardLoadWire.empty(),
      shard: this.shards.state.self,
      isReachable: true,
    };
    const measuring = { written, copies: machine.shards.moves.copies };
    return byRanges
      ? { ...load, ranges: await parts.inSlices(machine.shards.moves.measure(written), check) }
      : { ...load, prefixes: await parts.inSlices(machine.replicas.measure(measuring), check) };
  }

  /** On the leader: completes a move to this shard that began before the map was unified. */
  lead(): void {
    const move = this.#wanted;
    if (move === undefined || this.#isPulling) return;
    this.#isPulling = true;
    this.#parts.spawn(this.#pull(move).finally(() => (this.#isPulling = false)));
  }

  get #wanted(): etcd.ShardMove | undefined {
    const { moving, state } = this.shards;
    const { move } = state.map;
    const isOpen = move?.to === state.self && move.failure === "" && state.failure === "";
    const canAct = this.#parts.isLeader && !this.#parts.isClosed;
    return isOpen && canAct && moving?.isServing === false ? move : undefined;
  }

  /** A link's failure is more informative than a promotion's lack of progress. */
  #linkFailure(): string | undefined {
    return this.shards.moving?.links.find(({ detail }) => detail !== "")?.detail;
  }

  async #pull({ number, prefix }: etcd.ShardMove): Promise<void> {
    const parts = this.#parts;
    let failingSinceMs: number | undefined;
    const progressed = (): void => {
      failingSinceMs = undefined;
    };
    while (this.#wanted?.number === number) {
      try {
        const request = { prefix, isForced: false, dropsOldCopy: true };
        await this.#admin.promote(request, progressed);
      } catch (error) {
        if (!isExpected(error)) throw error;
        failingSinceMs ??= parts.monotonicMs;
        const isLate = parts.monotonicMs - failingSinceMs > linkLimits.moveFailingMsMax;
        if (isLate || hasCode(error, ["REPLICA_LEASE", "FEATURE_LEVEL_LOW"])) {
          const reason = isLate ? (this.#linkFailure() ?? error.message) : error.message;
          return this.command({ failed: { number, reason } });
        }
        await parts.sleep(linkLimits.tickMs);
      }
    }
  }
}

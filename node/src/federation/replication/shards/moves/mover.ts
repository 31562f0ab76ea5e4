/** Drives a move: the target's leader pulls batches of versions from any member of the source. */
import { bool, embedded, message, safeUint64, type etcd } from "@pyralog/chain/codec";
import type { MessageValue } from "@pyralog/chain/codec";
import { alarmType, ClusterError, storedRules } from "#cluster/mvcc";
import {
  cursorWire,
  moveCommandWire,
  moveLimits,
  versionBatchWire,
  type MoveCommand,
  type Moves,
  type VersionBatch,
} from "#cluster/shards";
import { linkLimits } from "../../limits.ts";
import { hasCode, isExpected, locked, type Parts } from "../../parts.ts";
import type { ShardLeases } from "../leases/shard-leases.ts";
import type { LocalShard } from "../local-shard.ts";
import type { ShardLinks } from "../shard-links.ts";
import { CopyPace } from "./copy-pace.ts";

const pullWire = message("pyralog.replication.MovePull", {
  number: safeUint64(1),
  from: embedded(2, cursorWire),
  /** The target has applied all before `from`: the source releases if one batch holds the rest. */
  release: bool(3),
  /** The source pauses the range's writes for this long, unless it releases. */
  pauseMs: safeUint64(4),
});
type Pull = MessageValue<typeof pullWire>;

const topic = "moves";
const locksPollMs = 10;

export class Mover {
  readonly #parts: Parts;
  readonly #links: ShardLinks;
  readonly #local: LocalShard;
  readonly #leases: ShardLeases;
  /** The leader's duties that are in progress. */
  readonly #running = new Set<string>();
  #announced = 0;
  /** When the leader last saw the range accept writes. */
  #openAtMs = 0;

  constructor(links: ShardLinks, { local, leases }: { local: LocalShard; leases: ShardLeases }) {
    this.#leases = leases;
    this.#parts = links.parts;
    this.#links = links;
    this.#local = local;
    links.handle(topic, (body) => this.#serve(pullWire.decode(body)));
  }

  /** Called on every tick of the leader. */
  lead(): void {
    const { isPurging, isReceiving, transfer } = this.#moves;
    const { map } = this.#links.shards.state;
    if (isPurging) this.#run("purge", () => this.#purge());
    if (map.move === undefined) return;
    const { move } = map;
    this.#endForgottenPause(move);
    if (isReceiving) this.#run("pull", () => this.#pull(move));
    if (transfer?.isServed === true) this.#announce(move);
  }

  get #moves(): Moves {
    return this.#parts.member.machine.shards.moves;
  }

  get #isLeading(): boolean {
    return !this.#parts.isClosed && this.#parts.isLeader;
  }

  #run(duty: string, work: () => Promise<unknown>): void {
    if (this.#running.has(duty)) return;
    this.#running.add(duty);
    this.#parts.spawn(work().finally(() => this.#running.delete(duty)));
  }

  #command(fields: Partial<MoveCommand>): Promise<unknown> {
    return this.#links.command(topic, encoded(fields));
  }

  async #purge(): Promise<void> {
    while (this.#isLeading && this.#moves.isPurging) await this.#command({ purge: true });
  }

  /** The member that began a pause ends it, unless it has crashed. */
  #endForgottenPause({ number }: etcd.ShardMove): void {
    const { monotonicMs } = this.#parts;
    if (!this.#links.shards.state.isPaused) this.#openAtMs = monotonicMs;
    if (monotonicMs - this.#openAtMs <= moveLimits.pauseMsMax + linkLimits.tickMs) return;
    this.#openAtMs = monotonicMs;
    this.#parts.spawn(this.#command({ number, resume: true }));
  }

  async #releaseOrPause({ number, release, pauseMs }: Pull): Promise<void> {
    try {
      await this.#command({ number, release, pause: pauseMs > 0 });
    } finally {
      const resume = (): Promise<unknown> => this.#command({ number, resume: true });
      const isPausing = pauseMs > 0 && this.#links.shards.state.isPaused;
      if (isPausing) this.#parts.spawn(this.#parts.sleep(pauseMs).then(resume));
    }
  }

  /** On any member of the source. @throws ClusterError */
  async #serve(pull: Pull): Promise<Uint8Array> {
    await this.#parts.member.readBarrier();
    const { alarms } = this.#parts.member.machine;
    if (alarms.raised(alarmType.corrupt).length > 0) throw new ClusterError("CORRUPT");
    const batch = await this.#read(pull);
    if (pull.release && batch.isCaughtUp && !batch.isLast) {
      await this.#releaseOrPause(pull);
      return versionBatchWire.encode(await this.#read(pull));
    }
    if (pull.pauseMs > 0) await this.#releaseOrPause({ ...pull, release: false });
    return versionBatchWire.encode(batch);
  }

  async #read(pull: Pull): Promise<VersionBatch> {
    const moves = this.#moves;
    const batch = await this.#parts.inSlices(moves.read(pull), () => {
      const isSame = moves === this.#moves && moves.transfer?.number === pull.number;
      if (!isSame || this.#parts.isClosed) throw new ClusterError("REPLICA_MOVING");
    });
    if (batch === undefined) throw new ClusterError("REPLICA_MOVING");
    return batch;
  }

  /** On the target's leader: copies until it serves the range, or gives up. */
  async #pull(move: etcd.ShardMove): Promise<void> {
    const parts = this.#parts;
    const pace = new CopyPace(() => parts.monotonicMs);
    const { number } = move;
    while (this.#isPulling(move)) {
      try {
        await this.#copy(move, pace);
      } catch (error) {
        if (!isExpected(error)) throw error;
        const isLate = pace.failed() > linkLimits.moveFailingMsMax;
        if (isLate || hasCode(error, ["SHARD_FULL", "LEASES_TOO_MANY", "LEASE_ID_CLASH"])) {
          return this.#local.command({ failed: { number, reason: error.message } });
        }
        const isLocked = hasCode(error, [...locked, "KEY_IN_DOUBT", "KEY_LOCKED"]);
        await parts.sleep(isLocked ? (pace.locked() ?? locksPollMs) : linkLimits.retryMs);
      }
    }
    if (this.#moves.transfer?.isServed === true) this.#announce(move);
  }

  #isPulling({ number }: etcd.ShardMove): boolean {
    return this.#isLeading && this.#moves.isReceiving && this.#moves.transfer?.number === number;
  }

  /** Copies until it has caught up once. Each batch is fetched while the last one is applied. */
  async #copy(move: etcd.ShardMove, pace: CopyPace): Promise<void> {
    const { number } = move;
    const from = this.#moves.transfer?.cursor ?? cursorWire.empty();
    const pauseMs = from.isCatchingUp ? pace.pauseForRelease() : 0;
    let batch = await this.#fetch(move, { from, release: from.isCatchingUp, pauseMs });
    while (this.#isPulling(move)) {
      const next = batch.isCaughtUp
        ? undefined
        : this.#fetch(move, { from: batch.next, release: false, pauseMs: pace.pauseForCopy() });
      this.#parts.spawn(next ?? Promise.resolve());
      this.#checkRoom(batch);
      await this.#leases.hold(move.from, batch.leases);
      await this.#command({ number, copy: { ...batch, leases: [] } });
      pace.copied(batch);
      if (next === undefined) return;
      batch = await next;
    }
  }

  async #fetch(move: etcd.ShardMove, pull: Omit<Pull, "number">): Promise<VersionBatch> {
    const source = this.#links.shards.get(move.from);
    if (source === undefined) throw new ClusterError("SHARD_UNLISTED");
    const body = pullWire.encode({ ...pull, number: move.number });
    const answer = await this.#links.call(source, { topic, body, isRepeatable: true });
    return versionBatchWire.decode(answer, storedRules);
  }

  /** Refuses before the quota is reached, since its alarm would stop the shard's own writes. */
  #checkRoom({ versions, logs, isLast }: VersionBatch): void {
    const { member } = this.#parts;
    const { alarms, sizeInUseBytes } = member.machine;
    const logged = logs.flatMap(({ entries }) => entries).flatMap((one) => [one.leaf, one.opening]);
    const copied = [...versions.map(({ record }) => record), ...logged];
    const bytes = copied.reduce((sum, { length }) => sum + length, 0);
    const quota = Number(member.status().quotaBytes);
    const isFull = alarms.raised(alarmType.noSpace).length > 0;
    if (!isFull && (isLast || sizeInUseBytes + bytes < moveLimits.quotaPercent * (quota / 100)))
      return;
    const name = this.#links.shards.self?.name;
    const remedy = "raise its cluster.quota_bytes, compact, or move a smaller range";
    throw new ClusterError("SHARD_FULL", `${name} has no room for the range; ${remedy}`);
  }

  /** Other shards need not wait for the root, which may be down, to learn of the new owner. */
  #announce({ number, from, to }: etcd.ShardMove): void {
    if (this.#announced === number) return;
    this.#announced = number;
    const body = encoded({ number, arrived: true });
    for (const shard of this.#links.shards.state.map.shards) {
      if (shard.id === from || shard.id === to) continue;
      this.#parts.spawn(this.#links.propose(shard, { topic, body, isRepeatable: true }));
    }
  }
}

function encoded(fields: Partial<MoveCommand>): Uint8Array {
  return moveCommandWire.encode({ ...moveCommandWire.empty(), ...fields });
}

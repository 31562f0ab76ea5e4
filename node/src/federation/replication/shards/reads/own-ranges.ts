/** A shard's part in reads: it chooses revisions, makes them final, and reads its keys there. */
import { etcd } from "@pyralog/chain/codec";
import { ClusterError, endless, keyRange, keysOfRange, type KeyRange } from "#cluster/mvcc";
import { reservationEnded } from "#cluster/shards";
import type { Parts } from "../../parts.ts";
import { shardReadLimits as limits } from "./limits.ts";
import type { Open, PageCall, ReadReply } from "./messages.ts";

type Reply = Partial<ReadReply>;

export function rangeOf({ key, rangeEnd }: Pick<etcd.RangeRequest, "key" | "rangeEnd">): KeyRange {
  return keyRange(key, rangeEnd);
}

export function requestOf(range: KeyRange): etcd.RangeRequest {
  return { ...etcd.rangeRequestWire.empty(), ...keysOfRange(range) };
}

export class OwnRanges {
  readonly parts: Parts;

  constructor(parts: Parts) {
    this.parts = parts;
  }

  /** The highest revision at which the ranges can no longer change. */
  settledIn(ranges: Iterable<KeyRange>): number {
    const { shards, revision } = this.parts.member.machine;
    let settled = revision;
    for (const range of ranges)
      settled = Math.min(settled, shards.reservations.lowestIn(range) - 1);
    return settled;
  }

  /** Refuses keys that this shard does not serve. */
  refusalOf(range: KeyRange, revision = 0n): ClusterError | undefined {
    const { routes } = this.parts.replicas;
    if (!routes.shards.owns(range)) return new ClusterError("REPLICA_MOVING");
    const { missing, floors, gaps, ownUntil } = routes.shards.state;
    const isOld = revision > 0n && revision < ownUntil;
    const rules = routes.all.length + missing.length + floors.length + gaps.length;
    if (!isOld && rules === 0) return undefined;
    return routes.checkLocal({ range: { ...requestOf(range), revision } }, "read");
  }

  /** Resolves once the ranges are final up to the revision, which a shard must have reached. */
  async settle(ranges: readonly KeyRange[], revision: number): Promise<void> {
    const { parts } = this;
    await parts.clock.advance(revision);
    const endMs = parts.monotonicMs + limits.reservationMsMax;
    while (this.settledIn(ranges) < revision) {
      if (parts.isClosed) throw new ClusterError("STOPPED");
      const { commits } = parts.member.machine.shards;
      if (parts.monotonicMs >= endMs) {
        throw commits.checkUnlocked({ reads: ranges, writes: [] }) ?? new ClusterError("TIMEOUT");
      }
      await parts.changed(reservationEnded);
    }
  }

  /** A revision that includes every write to the ranges that was acknowledged before the call. */
  async open({ ranges: requests, floor, isSerializable }: Open): Promise<Reply> {
    const { member } = this.parts;
    const ranges = requests.map(rangeOf);
    const success = requests.map((requestRange) => ({
      ...etcd.requestOpWire.empty(),
      requestRange,
    }));
    if (!isSerializable) await member.readBarrier({ txn: { compare: [], success, failure: [] } });
    const opening = this.#open(ranges, floor);
    const revision = await (isSerializable ? this.#orStale(opening, ranges) : opening);
    for (const range of ranges) refuse(this.refusalOf(range));
    return { revision, ownUntil: this.parts.replicas.routes.shards.state.ownUntil };
  }

  async #open(ranges: readonly KeyRange[], floor: number): Promise<number> {
    // A transaction may be acknowledged before it is applied here, and above its reservation.
    await this.settle(ranges, this.parts.member.machine.revision);
    const revision = Math.max(floor, this.parts.member.machine.revision);
    await this.settle(ranges, revision);
    return revision;
  }

  async #orStale(opening: Promise<number>, ranges: readonly KeyRange[]): Promise<number> {
    const { parts } = this;
    parts.spawn(opening);
    const waitMs = parts.member.status().leader === 0n ? 0 : limits.serializableMsMax;
    const revision = await parts.within(waitMs, Promise.allSettled([opening]));
    return revision?.[0].status === "fulfilled" ? revision[0].value : this.settledIn(ranges);
  }

  async page({ range: request, skip, isCounted }: PageCall): Promise<Reply> {
    const range = rangeOf(request);
    await this.settle([range], Number(request.revision));
    refuse(this.refusalOf(range, request.revision));
    const bounds = { skip, isCounted, bytesMax: limits.pageBytes };
    return this.parts.inSlices(this.parts.member.machine.reads.page(request, bounds));
  }

  /** Also tells whether the compare's range has keys. */
  async compare(compare: etcd.Compare, revision: number): Promise<Reply> {
    const keys = rangeOf(compare);
    const range = { ...requestOf(keys), revision: BigInt(revision), limit: 1n, keysOnly: true };
    const { length = 0 } = await this.page({ range, skip: 0, isCounted: false });
    refuse(this.refusalOf(keys));
    const work = this.parts.member.machine.reads.holdsAt(compare, revision);
    return { length, holds: await this.parts.inSlices(work) };
  }

  /** Waits for earlier reservations, so that no watch loses their events. @throws ClusterError */
  async compact(revision: number): Promise<void> {
    await this.settle([{ from: "", to: endless }], revision);
    const compaction = { revision: BigInt(revision), physical: false };
    const answer = await this.parts.member.propose({ compaction });
    if (answer.kind === "refused") throw answer.error;
  }

  /** Waits a while for this member to remove what is compacted; `more` if it has not finished. */
  async clean(): Promise<Reply> {
    const { parts } = this;
    await parts.member.readBarrier();
    const cleaned = Promise.resolve(parts.member.cleaned?.()).then(() => ({ more: false }));
    return (await parts.within(limits.cleanPollMs, cleaned)) ?? { more: true };
  }
}

function refuse(error: ClusterError | undefined): void {
  if (error !== undefined) throw error;
}

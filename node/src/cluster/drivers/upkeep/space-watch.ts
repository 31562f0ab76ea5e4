/**
 * Raises etcd's space alarm when the data has reached its quota, or when the disk is so full that
 * the chain would soon have no room. Reads and deletions still work; an operator disarms the alarm.
 */
import { etcd } from "@pyralog/chain/codec";
import { alarmType } from "#cluster/mvcc";
import type { Clock, Log } from "#ports";
import { asClusterError } from "../as-cluster-error.ts";
import type { Group } from "../group.ts";
import type { Reclaimer } from "./reclaimer.ts";
import type { SavedState } from "../saved-state.ts";

const everyMs = 5_000;
const freeBytesMin = 512 * 1024 * 1024;

/**
 * The rest of the disk is for the index, and for the second copy that a defragmentation or a state
 * transfer makes. Members may differ: the quota only decides when one proposes the alarm.
 */
export const quotaLimits = { diskPercentDefault: 25, bytesDefaultMin: 2 * 1024 ** 3 } as const;

/** `configured` is `cluster.quota_bytes`. */
export function quotaOf(sizes: {
  readonly configured: number;
  readonly diskBytes: number;
}): number {
  const share = Math.floor((sizes.diskBytes * quotaLimits.diskPercentDefault) / 100);
  return sizes.configured > 0 ? sizes.configured : Math.max(share, quotaLimits.bytesDefaultMin);
}

export interface SpaceLimits {
  /** The data size at which writes that add data are refused. */
  readonly quotaBytes: number;
  /** Free space on the data's disk. If omitted, only the quota applies. */
  readonly freeBytes?: () => Promise<number>;
}

interface Parts extends SpaceLimits {
  readonly id: number;
  readonly group: Group;
  readonly state: SavedState;
  readonly reclaimer: Reclaimer;
  readonly clock: Clock;
  readonly log: Log;
}

export class SpaceWatch {
  readonly #parts: Parts;
  #lookedMs = Number.NEGATIVE_INFINITY;
  #looking: Promise<void> | undefined;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  /** Whether a write that adds data must wait for `look`, so that the alarm precedes it. */
  get isOverQuota(): boolean {
    const { state, quotaBytes } = this.#parts;
    return state.machine.sizeInUseBytes >= quotaBytes && !this.#isRaised;
  }

  tick(): void {
    const now = this.#parts.clock.monotonicMs();
    if (now - this.#lookedMs < everyMs) return;
    this.#lookedMs = now;
    void this.look();
  }

  /** Raises the alarm if there is no room. */
  look(): Promise<void> {
    this.#looking ??= this.#look().finally(() => {
      this.#looking = undefined;
    });
    return this.#looking;
  }

  /** Any member's alarm counts, since a second one could arrive after the operator disarms it. */
  get #isRaised(): boolean {
    return this.#parts.state.machine.alarms.raised(alarmType.noSpace).length > 0;
  }

  async #look(): Promise<void> {
    const { id, group, state, reclaimer, log, quotaBytes, freeBytes } = this.#parts;
    if (this.#isRaised) return;
    const free = (await freeBytes?.()) ?? Number.POSITIVE_INFINITY;
    const isFull = (): boolean => this.isOverQuota || (free < freeBytesMin && !this.#isRaised);
    if (!isFull()) return;
    // This member may lag behind a compaction, or not have removed its versions yet.
    if ((await group.read().catch(asClusterError)) !== undefined) return;
    // Cleaning frees no disk space, and writes would go on meanwhile.
    if (free >= freeBytesMin) await reclaimer.cleanedUrgently();
    if (!isFull()) return;
    log.write("error", "no room for more data: only reads and deletions are taken", {
      sizeBytes: state.machine.sizeInUseBytes,
      quotaBytes,
      ...(Number.isFinite(free) ? { freeBytes: free } : {}),
      remedy: "delete, compact and defrag, or make room; then `etcdctl alarm disarm`",
    });
    const { activate } = etcd.alarmAction;
    const memberId = BigInt(id);
    await group.propose({ alarm: { action: activate, memberId, alarm: alarmType.noSpace } });
  }
}

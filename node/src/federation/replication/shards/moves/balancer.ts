/** The root's leader makes the planner's moves, one at a time, while the map says that it may. */
import type { etcd } from "@pyralog/chain/codec";
import type { KeyRange } from "#cluster/mvcc";
import { describeRange, isOverlapping, rangeFromSpan } from "#cluster/replicas";
import { moveLimits } from "#cluster/shards";
import { isExpected, type Parts } from "../../parts.ts";
import type { MoveRequests } from "./move-requests.ts";
import { planBalance } from "./plan-balance.ts";

/** A recent move. Its range stays where it is, and after a failure its target gets no other. */
interface Recent {
  readonly range: KeyRange;
  readonly to: string;
  readonly hasFailed: boolean;
  readonly untilMs: number;
}

export class Balancer {
  readonly #parts: Parts;
  readonly #requests: MoveRequests;
  #recent: readonly Recent[] = [];
  /** The source of the last plan's move. It must be the source twice, so a burst moves nothing. */
  #overloaded: string | undefined;
  #shards = "";
  #dueMs = 0;
  #isBusy = false;

  constructor(parts: Parts, requests: MoveRequests) {
    this.#parts = parts;
    this.#requests = requests;
  }

  /** Called on every tick of the root's leader. */
  lead(): void {
    if (this.#isBusy || !this.#mayMove) return;
    const shards = this.#map.shards.map(({ id }) => id).join();
    if (shards !== this.#shards) [this.#shards, this.#recent, this.#dueMs] = [shards, [], 0];
    if (this.#parts.monotonicMs < this.#dueMs) return;
    this.#isBusy = true;
    this.#parts.spawn(this.#look().finally(() => (this.#isBusy = false)));
  }

  get #map(): etcd.ShardMap {
    return this.#parts.replicas.routes.shards.state.map;
  }

  get #mayMove(): boolean {
    const { map, unheard } = this.#parts.replicas.routes.shards.state;
    const isFree = map.move === undefined && unheard.length === 0 && map.shards.length > 1;
    return map.isBalancing && isFree && this.#parts.isLeader;
  }

  async #look(): Promise<void> {
    const { balanceSampleMs: sampleMs, balanceRestMs, balanceRestFactor } = moveLimits;
    const [parts, map, startMs] = [this.#parts, this.#map, this.#parts.monotonicMs];
    this.#dueMs = startMs + sampleMs + balanceRestMs;
    const loads = await this.#requests.loads(map, { sampleMs, byRanges: true });
    const nowMs = parts.monotonicMs;
    this.#recent = this.#recent.filter(({ untilMs }) => untilMs > nowMs);
    const [move] = planBalance({
      map,
      loads: loads.map((load) => this.#withoutRecent(load)),
      movesMax: 1,
      bytesMin: moveLimits.balanceBytesMin,
    });
    const isConfirmed = move?.from === this.#overloaded;
    this.#overloaded = move?.from;
    const scanMs = loads.every(({ isReachable }) => isReachable) ? nowMs - startMs - sampleMs : 0;
    const restMs = Math.max(balanceRestMs, balanceRestFactor * scanMs);
    this.#dueMs = nowMs + (move === undefined ? restMs : sampleMs);
    const isCurrent = this.#mayMove && this.#map.version === map.version;
    if (move !== undefined && isConfirmed && isCurrent) await this.#make(move);
  }

  #withoutRecent(load: etcd.ShardLoad): etcd.ShardLoad {
    const hasFailed = this.#recent.some((one) => one.hasFailed && one.to === load.shard);
    const isRecent = (span: etcd.KeySpan): boolean =>
      this.#recent.some((one) => !one.hasFailed && isOverlapping(one.range, rangeFromSpan(span)));
    return {
      ...load,
      isReachable: load.isReachable && !hasFailed,
      ranges: load.ranges.map((one) => (isRecent(one.span) ? { ...one, isMovable: false } : one)),
    };
  }

  async #make({ span, to, keys }: etcd.PlannedMove): Promise<void> {
    const parts = this.#parts;
    const range = rangeFromSpan(span);
    const fields = {
      range: describeRange(range),
      to: parts.replicas.routes.shards.get(to)?.name ?? to,
    };
    let hasFailed = false;
    parts.given.log.write("info", "balancing shards", { ...fields, keys });
    try {
      await this.#requests.move({ range, to });
    } catch (error) {
      if (!isExpected(error)) throw error;
      hasFailed = error.code !== "SHARD_BUSY";
      parts.given.log.write("warn", "balancing move failed", { ...fields, reason: error.message });
    }
    const untilMs = parts.monotonicMs + moveLimits.balanceCooldownMs;
    this.#recent = [...this.#recent, { range, to, hasFailed, untilMs }];
  }
}

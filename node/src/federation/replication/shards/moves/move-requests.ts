/** On any member of the root: an operator's or the balancer's moves, and the plans for them. */
import { emptyBytes } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { ClusterError } from "#cluster/mvcc";
import {
  assignedRanges,
  describeRange,
  isOverlapping,
  rangeFromSpan,
  rangeOfMove,
} from "#cluster/replicas";
import { moveLimits } from "#cluster/shards";
import { checkMovable } from "../../handshake.ts";
import { linkLimits } from "../../limits.ts";
import { attempt, hasCode } from "../../parts.ts";
import {
  changed,
  invalid,
  shardNamed,
  withMove,
  withoutShard,
  type WantedMove,
} from "../map-changes.ts";
import type { Measure } from "../messages.ts";
import { callShard, type RootShard, type ShardParts } from "../root-shard.ts";
import { planBalance } from "./plan-balance.ts";

type ShardMap = etcd.ShardMap;

interface Given extends ShardParts {
  readonly root: RootShard;
  /** Measures the root. */
  readonly load: (measure: Measure) => Promise<etcd.ShardLoad>;
  /** An unsharded cluster is the root of a map without other shards. */
  readonly map: () => Promise<ShardMap>;
  /** Changes the map, and retries if it was changed concurrently. */
  readonly change: (next: (map: ShardMap) => Promise<ShardMap | undefined>) => Promise<void>;
}

export class MoveRequests {
  readonly #given: Given;

  constructor(given: Given) {
    this.#given = given;
  }

  /** Moves the range, one part for each shard that has some of it. @throws ClusterError */
  async move(wanted: WantedMove): Promise<void> {
    for (let move; (move = await this.#begin(wanted)) !== undefined;) {
      const map = await this.#ended(move);
      const part = rangeOfMove(move);
      if (assignedRanges(map).some((one) => one.shard !== wanted.to && isOverlapping(one, part))) {
        const reason = map.failure.replace(/^etcdserver: (replica|shard): /, "");
        throw new ClusterError("SHARD_MOVE_FAILED", reason);
      }
    }
  }

  /** Resolves with the map once the move has ended, or a moment later. @throws ClusterError */
  async cancel({ isDryRun }: etcd.ShardRequest): Promise<ShardMap> {
    const { parts, change, map: current } = this.#given;
    const { move } = await current();
    if (move === undefined) throw invalid("no move is running");
    if (isDryRun) return current();
    await change((map) => {
      const isOpen = map.move?.number === move.number && map.move.failure === "";
      const failure = "an operator ran shard cancel";
      return Promise.resolve(isOpen ? changed(map, { move: { ...move, failure } }) : undefined);
    });
    return (await parts.within(linkLimits.forwardMsMax, this.#ended(move))) ?? current();
  }

  /** Undefined without a move, or if its target does not answer soon. */
  async progress(): Promise<etcd.MoveProgress | undefined> {
    const { parts, root, local } = this.#given;
    const { move } = local.shards.state.map;
    const target = move && local.shards.get(move.to);
    if (target === undefined) return undefined;
    const report = await parts.within(linkLimits.describeMsMax, attempt(root.sync(target)));
    return report?.move === move?.number ? report?.progress : undefined;
  }

  /** In the order of the map's shards. */
  loads(map: ShardMap, measure: Measure): Promise<readonly etcd.ShardLoad[]> {
    const { calls, load } = this.#given;
    const loads = map.shards.map(async (shard, index): Promise<etcd.ShardLoad> => {
      if (index === 0) return { ...(await load(measure)), shard: shard.id };
      const asked = { shard, measure, timeoutMs: linkLimits.measureMsMax };
      const value = await attempt(callShard(calls, asked));
      return { ...etcd.shardLoadWire.decode(value ?? emptyBytes), shard: shard.id };
    });
    return Promise.all(loads);
  }

  /** @throws ClusterError */
  async plan(
    map: ShardMap,
    { sampleMs, splits }: etcd.ShardRequest,
  ): Promise<Pick<etcd.ShardsResponse, "loads" | "plan">> {
    await this.#assertUnified(map);
    const loads = await this.loads(map, { sampleMs, byRanges: true });
    const movesMax = moveLimits.plannedMovesMax;
    const plan = planBalance({ map, loads, movesMax, isByPrefixes: !splits });
    return { loads: loads.map((load) => ({ ...load, ranges: [] })), plan };
  }

  /** @throws ClusterError */
  async switchBalancer({ auto, isDryRun }: etcd.ShardRequest): Promise<void> {
    if (auto !== "on" && auto !== "off") throw invalid("the balancer is on or off");
    const isBalancing = auto === "on";
    await this.#given.change(async (map) => {
      if (map.isBalancing === isBalancing) return undefined;
      if (!map.isUnified && map.shards.length === 1) throw invalid("first add a shard");
      await this.#assertUnified(map);
      return isDryRun ? undefined : changed(map, { isBalancing });
    });
  }

  /** The moves that empty the shard. @throws ClusterError */
  async planDrain(map: ShardMap, shard: etcd.Shard): Promise<readonly etcd.PlannedMove[]> {
    if (shard.id === map.shards[0]?.id) withoutShard(map, shard);
    if (assignedRanges(map).every((range) => range.shard !== shard.id)) return [];
    await this.#assertUnified(map);
    const loads = await this.loads(map, { sampleMs: 0, byRanges: true });
    const own = loads.find((load) => load.shard === shard.id);
    if (own?.isReachable !== true) throw new ClusterError("REPLICA_UNREACHABLE", shard.name);
    const fixed = own.ranges.find(({ isMovable }) => !isMovable);
    if (fixed !== undefined) {
      const keys = describeRange(rangeFromSpan(fixed.span));
      throw invalid(`${shard.name} replicates ${keys}; run replica remove there first`);
    }
    const draining = [...map.draining, shard.id];
    const movesMax = moveLimits.plannedMovesMax;
    const plan = planBalance({ map: { ...map, draining }, loads, movesMax });
    return plan.filter(({ from }) => from === shard.id);
  }

  /** The balancer gives the shard nothing meanwhile. @throws ClusterError */
  async drain(shard: etcd.Shard): Promise<void> {
    await this.#markDraining(shard, true);
    try {
      for (;;) {
        const { move: running } = await this.#given.map();
        const plan = await this.planDrain(await this.#ended(running), shard);
        if (plan.length === 0) return;
        for (const { span, to } of plan) await this.#moveInTurn({ range: rangeFromSpan(span), to });
      }
    } catch (error) {
      await attempt(this.#markDraining(shard, false));
      throw error;
    }
  }

  #markDraining({ id }: etcd.Shard, isDraining: boolean): Promise<void> {
    return this.#given.change((map) => {
      const draining = [...map.draining.filter((one) => one !== id), ...(isDraining ? [id] : [])];
      const isSame = draining.length === map.draining.length || id === map.shards[0]?.id;
      return Promise.resolve(isSame || !map.isUnified ? undefined : changed(map, { draining }));
    });
  }

  async #moveInTurn(wanted: WantedMove): Promise<void> {
    for (;;) {
      try {
        return await this.move(wanted);
      } catch (error) {
        if (!hasCode(error, ["SHARD_BUSY"])) throw error;
        await this.#ended((await this.#given.map()).move);
      }
    }
  }

  /** Resolves with the move to wait for, perhaps an earlier one; undefined if none is left. */
  async #begin({ range, to }: WantedMove): Promise<etcd.ShardMove | undefined> {
    const { root, change } = this.#given;
    let begun: etcd.ShardMove | undefined;
    await change(async (map) => {
      begun = map.move;
      if (begun?.to === to && isOverlapping(rangeOfMove(begun), range)) return undefined;
      const next = withMove(map, { range, to: shardNamed(map, to).id });
      begun = next?.move;
      if (begun === undefined) return next;
      await this.#assertUnified(map);
      // Both must be done with any earlier move, and neither should be down already.
      await Promise.all([begun.from, to].map((id) => root.sync(shardNamed(map, id), { map })));
      return next;
    });
    return begun;
  }

  async #ended(move: etcd.ShardMove | undefined): Promise<ShardMap> {
    const { parts, local } = this.#given;
    const isRunning = (): boolean =>
      move !== undefined && local.shards.state.map.move?.number === move.number;
    while (isRunning()) {
      if (parts.isClosed) throw new ClusterError("STOPPED");
      await parts.sleep(linkLimits.retryMs);
    }
    return this.#given.map();
  }

  /** @throws ClusterError that names a shard which keeps the map from being unified */
  async #assertUnified(map: ShardMap): Promise<void> {
    if (map.isUnified || map.shards.length === 1) return;
    for (const shard of map.shards) {
      checkMovable({ name: shard.name, level: (await this.#given.root.sync(shard)).level });
    }
    throw new ClusterError("SHARD_BUSY", "the shards are being upgraded; try again");
  }
}

/**
 * Chooses moves that even out the shards' bytes and writes. Pure. Each move lowers the sum of the
 * squares of all shares by a fixed minimum, so a steady load is never moved back and forth.
 */
import type { etcd } from "@pyralog/chain/codec";
import type { KeyRange } from "#cluster/mvcc";
import { isPrefixRange, rangeFromSpan, replicaLimits, spanFromRange } from "#cluster/replicas";

export interface Balancing {
  readonly map: Pick<etcd.ShardMap, "assignments" | "ranges" | "draining">;
  readonly loads: readonly etcd.ShardLoad[];
  readonly movesMax: number;
  /** Sizes are ignored while all shards together hold less. */
  readonly bytesMin?: number;
  /** Whether each move must be that of a prefix. */
  readonly isByPrefixes?: boolean;
}

type Amount = Record<"bytes" | "writes", number>;
interface Piece extends KeyRange, Amount {
  readonly keys: number;
  readonly isMovable: boolean;
}
interface Shard extends Amount {
  readonly id: string;
  pieces: readonly Piece[];
}
interface Run {
  readonly source: Shard;
  readonly target: Shard;
  readonly pieces: readonly Piece[];
}

const dimensions = ["bytes", "writes"] as const;
/** A move must shift at least this fraction of a fair share, towards balance. */
const gainMin = 0.1;
/** Fewer writes in a sample are noise, and so is a difference within this many deviations. */
const [writesMin, deviations] = [20, 3];
/** Above this, no move adds an entry to the map; the rest is left to the operator. */
const entriesMax = 0.75 * replicaLimits.shardPrefixesMax;
/** Factors that favour a whole directory, and each end at which a move cuts no range. */
const [directoryBonus, edgeBonus] = [1.3, 1.05];

export function planBalance(given: Balancing): readonly etcd.PlannedMove[] {
  const plan = new Plan(given);
  const moves: etcd.PlannedMove[] = [];
  while (moves.length < given.movesMax) {
    const run = plan.nextDrained() ?? plan.nextBalancing();
    if (run === undefined) break;
    moves.push(plan.take(run));
  }
  return moves;
}

class Plan {
  readonly #kept: readonly Shard[];
  readonly #draining: readonly Shard[];
  /** A shard's fair share; infinite if the dimension is ignored. */
  readonly #fair: Amount;
  readonly #isByPrefixes: boolean;
  #entries: number;

  constructor({ map, loads, bytesMin = 1, isByPrefixes = false }: Balancing) {
    this.#isByPrefixes = isByPrefixes;
    const shards = loads
      .filter(({ isReachable }) => isReachable)
      .map(({ shard: id, ranges }): Shard => {
        const pieces = ranges.map((load) => ({ ...load, ...rangeFromSpan(load.span) }));
        return { id, pieces, ...amountOf(pieces) };
      });
    this.#kept = shards.filter(({ id }) => !map.draining.includes(id));
    this.#draining = shards.filter(({ id }) => map.draining.includes(id));
    const { bytes, writes } = amountOf(shards);
    this.#fair = {
      bytes: bytes < bytesMin ? Infinity : bytes / this.#kept.length,
      writes: writes < writesMin ? Infinity : writes / this.#kept.length,
    };
    this.#entries = map.assignments.length + map.ranges.length;
  }

  /** The lightest shard gets the next range, as far as it has room. */
  nextDrained(): Run | undefined {
    if (this.#isByPrefixes) return undefined;
    const source = this.#draining.find(({ pieces }) => pieces.some((one) => one.isMovable));
    const [target] = this.#byWeight();
    if (source === undefined || target === undefined) return undefined;
    const fair = dimensions.filter((name) => this.#fair[name] < Infinity).length;
    const room = Math.max(fair - this.#weightOf(target), gainMin);
    const pieces: Piece[] = [];
    let weight = 0;
    for (const piece of source.pieces.slice(source.pieces.findIndex((one) => one.isMovable))) {
      const last = pieces.at(-1);
      const isFull = weight >= room && piece.keys > 0 && this.#entries < entriesMax;
      if (last !== undefined && (last.to !== piece.from || !piece.isMovable || isFull)) break;
      pieces.push(piece);
      weight += this.#weightOf(piece);
    }
    return { source, target, pieces };
  }

  /** The heaviest shard with a useful move makes its best, to the lightest in either dimension. */
  nextBalancing(): Run | undefined {
    const sorted = this.#byWeight();
    const lightest = dimensions.flatMap((name) =>
      sorted.toSorted((one, other) => one[name] - other[name]).slice(0, 1),
    );
    for (const source of sorted.toReversed()) {
      const [best] = [...new Set(lightest)]
        .flatMap((target) => this.#bestRun(source, target) ?? [])
        .toSorted((one, other) => other.score - one.score);
      if (best !== undefined) return best;
    }
    return undefined;
  }

  /** No range moves twice in a plan. */
  take({ source, target, pieces }: Run): etcd.PlannedMove {
    const range = { from: pieces[0]?.from ?? "", to: pieces.at(-1)?.to ?? "" };
    const amount = amountOf(pieces);
    const keys = pieces.reduce((sum, piece) => sum + piece.keys, 0);
    source.pieces = source.pieces.filter((piece) => !pieces.includes(piece));
    target.pieces = [...target.pieces, { ...range, ...amount, keys, isMovable: false }].toSorted(
      (one, other) => (one.from < other.from ? -1 : 1),
    );
    for (const name of dimensions) {
      source[name] -= amount[name];
      target[name] += amount[name];
    }
    this.#entries += 2;
    return { span: spanFromRange(range), from: source.id, to: target.id, keys, ...amount };
  }

  #bestRun(source: Shard, target: Shard): (Run & { readonly score: number }) | undefined {
    const wanted = this.#wanted(source, target);
    if (dimensions.every((name) => wanted[name] <= gainMin / 2)) return undefined;
    const { pieces } = source;
    const joins = new Set(target.pieces.flatMap(({ from, to }) => [from, to]));
    let best = { start: 0, end: 0, score: 0 };
    for (const [start, first] of pieces.entries()) {
      const amount = { bytes: 0, writes: 0 };
      const saved = savedAt(first.from, { joins, beside: pieces[start - 1]?.to });
      for (let end = start, last = pieces[end]; last?.isMovable === true; last = pieces[++end]) {
        for (const name of dimensions) amount[name] += last[name];
        const beside = pieces[end + 1]?.from;
        const cutsSaved = saved + savedAt(last.to, { joins, beside });
        const score = this.#scoreOf({ from: first.from, to: last.to, amount, wanted, cutsSaved });
        if (score > best.score) best = { start, end, score };
        if (beside !== last.to) break;
      }
    }
    const { start, end, score } = best;
    return score === 0
      ? undefined
      : { source, target, pieces: pieces.slice(start, end + 1), score };
  }

  /** Zero for a move that is not worth making, or that does not fit the map. */
  #scoreOf(move: KeyRange & { amount: Amount; wanted: Amount; cutsSaved: number }): number {
    const { amount, wanted, cutsSaved } = move;
    const gain = dimensions.reduce((sum, name) => {
      const share = amount[name] / this.#fair[name];
      return sum + share * (2 * wanted[name] - share);
    }, 0);
    if (gain <= gainMin ** 2 || (this.#entries >= entriesMax && cutsSaved < 2)) return 0;
    if (this.#isByPrefixes && !isPrefixRange(move)) return 0;
    const isDirectory = move.from.endsWith("/") && isPrefixRange(move);
    return gain * (isDirectory ? directoryBonus : 1) * edgeBonus ** cutsSaved;
  }

  /** In fair shares: half the difference, but little more than fills the target. */
  #wanted(source: Shard, target: Shard): Amount {
    const wantedOf = (name: keyof Amount): number => {
      const [from, to] = [source[name] / this.#fair[name], target[name] / this.#fair[name]];
      return Math.min((from - to) / 2, Math.max(1 - to, 1 / 4));
    };
    const noise = deviations * Math.sqrt(source.writes + target.writes);
    const isNoise = source.writes > target.writes && source.writes - target.writes < noise;
    return { bytes: wantedOf("bytes"), writes: isNoise ? 0 : wantedOf("writes") };
  }

  #byWeight(): readonly Shard[] {
    return this.#kept.toSorted((one, other) => this.#weightOf(one) - this.#weightOf(other));
  }

  #weightOf({ bytes, writes }: Amount): number {
    return bytes / this.#fair.bytes + writes / this.#fair.writes;
  }
}

/** A bound makes no new cut where the source ends, and removes one where the target goes on. */
function savedAt(
  bound: string,
  { joins, beside }: { readonly joins: ReadonlySet<string>; readonly beside: string | undefined },
): number {
  return (beside === bound ? 0 : 1) + (joins.has(bound) ? 1 : 0);
}

function amountOf(parts: readonly Amount[]): Amount {
  const sumOf = (name: keyof Amount): number => parts.reduce((sum, part) => sum + part[name], 0);
  return { bytes: sumOf("bytes"), writes: sumOf("writes") };
}

/** Cuts this shard's keys into ranges of similar size and load, for the balancer. */
import { latin1FromBytes, type Work } from "@pyralog/chain/base";
import type { etcd } from "@pyralog/chain/codec";
import { endless, type KeyHistory, type KeyRange, type Versions } from "#cluster/mvcc";
import {
  isOverlapping,
  rangeOfPrefix,
  replicaLimits,
  rootRange,
  spanFromRange,
  type Routes,
} from "#cluster/replicas";
import { moveLimits } from "./limits.ts";

interface Given {
  readonly versions: Versions;
  readonly routes: Routes;
  /** The writes of each key during a sample. */
  readonly written: ReadonlyMap<string, number>;
  /** The prefixes with a history, each of which moves whole with its log. */
  readonly logs: readonly { readonly range: KeyRange; readonly bytes: number }[];
}

type Sums = Record<"keys" | "bytes" | "writes", number>;

/**
 * The ranges cover all that the shard owns, in order. A top-level directory such as `/orders/`
 * begins and ends one, as an assigned prefix does, so that it can move as a prefix.
 * @yields between batches of keys
 */
export function* measureRanges(given: Given): Work<readonly etcd.RangeLoad[]> {
  const { routes, logs } = given;
  const { shards } = routes;
  const fixed = [rootRange, ...routes.all.map(({ range }) => range)];
  const assigned = shards.state.map.assignments.map(({ prefix }) =>
    rangeOfPrefix(latin1FromBytes(prefix)),
  );
  const logged = logs.map(({ range }) => range);
  const isLogged = ({ from, to }: KeyRange): boolean =>
    logged.some((log) => log.from <= from && to <= log.to);
  const bounds = [...[...fixed, ...assigned].filter((one) => !isLogged(one)), ...logged];
  const cutter = new Cutter(given);
  for (const { range, shard } of shards.piecesOf({ from: "", to: endless })) {
    if (shard.id !== shards.state.self) continue;
    for (const part of cutAt(range, bounds)) {
      const log = logs.find((one) => isOverlapping(one.range, part));
      const isMovable = !fixed.some((one) => isOverlapping(one, log?.range ?? part));
      yield* cutter.cutUp(part, { isMovable, logBytes: log?.bytes });
    }
  }
  return cutter.loads;
}

function cutAt(range: KeyRange, others: readonly KeyRange[]): readonly KeyRange[] {
  const inner = others
    .flatMap(({ from, to }) => [from, to])
    .filter((bound) => range.from < bound && bound < range.to);
  const starts = [...new Set([range.from, ...inner])].toSorted();
  return starts.map((from, at) => ({ from, to: starts[at + 1] ?? range.to }));
}

const partOf = (total: number): number => total / moveLimits.measuredParts;

class Cutter {
  readonly loads: etcd.RangeLoad[] = [];
  readonly #written: Given["written"];
  readonly #versions: Versions;
  readonly #max: Sums;
  #directories = 0;
  #sums: Sums = { keys: 0, bytes: 0, writes: 0 };
  /** What is left of the range that is being cut. */
  #rest: KeyRange = { from: "", to: "" };
  #isMovable = false;
  #isWhole = false;
  #lastKey = "";
  #directoryEnd: string | undefined;

  constructor({ versions, written }: Given) {
    this.#versions = versions;
    this.#written = written;
    this.#max = {
      keys: partOf(versions.count({ from: "", to: endless })),
      bytes: partOf(versions.bytes),
      writes: partOf([...written.values()].reduce((sum, writes) => sum + writes, 0)),
    };
  }

  /** @yields between batches of keys */
  *cutUp(
    range: KeyRange,
    { isMovable, logBytes }: { isMovable: boolean; logBytes: number | undefined },
  ): Work<void> {
    this.#isWhole = logBytes !== undefined;
    this.#sums.bytes = logBytes ?? 0;
    this.#rest = range;
    this.#isMovable = isMovable;
    this.#directoryEnd = undefined;
    for (const batch of this.#versions.batches(range)) {
      for (const history of batch) this.#add(history);
      yield;
    }
    this.#cut(this.#directoryEnd ?? "");
    this.#close(range.to);
  }

  #add({ key, count, newest }: KeyHistory): void {
    const writes = this.#written.get(key) ?? 0;
    if (count === 0 && writes === 0) return;
    const bytes = count === 0 ? 0 : (newest?.bytes ?? 0);
    if (this.#directoryEnd === undefined || key >= this.#directoryEnd) this.#enterDirectoryOf(key);
    if (this.#isFull({ bytes, writes })) this.#cut(separator(this.#lastKey, key));
    this.#sums.keys += count === 0 ? 0 : 1;
    this.#sums.bytes += bytes;
    this.#sums.writes += writes;
    this.#lastKey = key;
  }

  #isFull({ bytes, writes }: Omit<Sums, "keys">): boolean {
    const [sums, max] = [this.#sums, this.#max];
    if (sums.keys + sums.writes === 0) return false;
    const isLarge = sums.keys >= max.keys || sums.bytes + bytes > max.bytes;
    return isLarge || sums.writes + writes > max.writes;
  }

  #enterDirectoryOf(key: string): void {
    this.#cut(this.#directoryEnd ?? "");
    this.#directoryEnd = undefined;
    const directory = key.slice(0, key.indexOf("/", 1) + 1);
    if (directory === "" || this.#directories++ >= moveLimits.measuredDirectoriesMax) return;
    this.#cut(directory);
    this.#directoryEnd = rangeOfPrefix(directory).to;
  }

  #cut(at: string): void {
    const { from, to } = this.#rest;
    if (this.#isWhole) return;
    if (from < at && at < to && at.length <= replicaLimits.prefixBytesMax) this.#close(at);
  }

  #close(at: string): void {
    const span = spanFromRange({ from: this.#rest.from, to: at });
    this.loads.push({ span, ...this.#sums, isMovable: this.#isMovable });
    this.#rest = { from: at, to: this.#rest.to };
    this.#sums = { keys: 0, bytes: 0, writes: 0 };
  }
}

/** The shortest beginning of `key` that sorts after `before`. */
function separator(before: string, key: string): string {
  let length = 0;
  while (length < before.length && before[length] === key[length]) length++;
  return key.slice(0, length + 1);
}

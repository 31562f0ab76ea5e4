/**
 * Chooses what to read of one table: key ranges, index lookups, or only its first rows. DuckDB
 * still applies every condition, so a plan may read too much, but never too little.
 */
import { isSingle, type KeyRange } from "#cluster/mvcc";
import { sqlLimits } from "../../limits.ts";
import type { Lookup, Parameter } from "../../messages.ts";
import type { TableUse } from "../table-uses.ts";
import { conditionOf, type Condition } from "./condition.ts";
import { indexBounds, textBounds, type IndexedColumn } from "./bounds.ts";
import { everything, hullOf, intersection, isEmpty, keysOfText, merged } from "../../key-ranges.ts";
import { plainLimit, type PlainLimit } from "./plain-limit.ts";
import type { Workspace } from "../engine.ts";

export interface ReadPlan {
  /** The keys to read if no index is used. */
  readonly ranges: readonly KeyRange[];
  /** The same rows through indexes, with the keys that none covers. */
  readonly indexed?: { readonly lookups: readonly Lookup[]; readonly ranges: readonly KeyRange[] };
  /** `texts` has exactly the keys that pass the conditions, as text. */
  readonly limit?: PlainLimit & { readonly texts: readonly KeyRange[] };
}

interface Planning {
  readonly workspace: Workspace;
  readonly parameters: readonly Parameter[];
  /** By folded name. */
  readonly indexes: ReadonlyMap<string, IndexedColumn>;
}

/** By folded name, the bounds that a row must meet together: text for `key`, else sort keys. */
type Alternative = ReadonlyMap<string, KeyRange>;

interface Alternatives {
  /** A row that passes meets one of them. */
  readonly all: readonly Alternative[];
  /** Whether they are on `key` alone, and each row that meets one also passes. */
  readonly isExact: boolean;
}

const unbounded: Alternatives = { all: [new Map()], isExact: false };

/** The plan has the rows of all uses, since they share one view. */
export async function planRead(uses: readonly TableUse[], planning: Planning): Promise<ReadPlan> {
  const reading = uses.filter(({ isDescribed }) => !isDescribed);
  const parts = reading.map((use) => conditionOf(use, planning.parameters));
  const { all, isExact } = await alternativesOf({ kind: "or", parts }, planning);
  const ranges = merged(all.flatMap(keysOf));
  const select = isExact && reading.length === 1 ? reading[0]?.select : undefined;
  const limit = select && plainLimit(select, planning.parameters);
  if (limit !== undefined) return { ranges, limit: { ...limit, texts: merged(all.map(textOf)) } };
  const lookups = all.map((one) => lookupOf(one, planning));
  const scanned = all.filter((_, at) => lookups[at] === undefined);
  const found = lookups.filter((lookup) => lookup !== undefined);
  if (found.length === 0 || scanned.some((one) => !one.has("key"))) return { ranges };
  return { ranges, indexed: { lookups: found, ranges: merged(scanned.flatMap(keysOf)) } };
}

function textOf(alternative: Alternative): KeyRange {
  return alternative.get("key") ?? everything;
}

function keysOf(alternative: Alternative): readonly KeyRange[] {
  return keysOfText(textOf(alternative));
}

function lookupOf(alternative: Alternative, { indexes }: Planning): Lookup | undefined {
  const [best] = [...alternative].toSorted((one, other) => rankOf(one) - rankOf(other));
  const column = best && indexes.get(best[0])?.name;
  if (best === undefined || column === undefined) return undefined;
  return { column, bounds: best[1], range: hullOf(merged(keysOf(alternative))) };
}

/** Prefers one key, then one value of an index, then a range of keys, then one of an index. */
function rankOf([name, bounds]: readonly [string, KeyRange]): number {
  if (isSingle(bounds)) return name === "key" ? 0 : 1;
  if (name === "key") return 2;
  return bounds.from !== everything.from && bounds.to !== everything.to ? 3 : 4;
}

async function alternativesOf(condition: Condition, planning: Planning): Promise<Alternatives> {
  if (condition.kind === "unknown") return unbounded;
  if ("column" in condition) {
    const { column } = condition;
    const index = planning.indexes.get(column);
    const bounds =
      column === "key"
        ? textBounds(condition)
        : index && (await indexBounds(condition, { workspace: planning.workspace, index }));
    if (bounds === undefined || bounds.length > sqlLimits.alternativesMax) return unbounded;
    const all = bounds.filter((one) => !isEmpty(one)).map((one) => new Map([[column, one]]));
    return { all, isExact: column === "key" };
  }
  const parts: Alternatives[] = [];
  for (const part of condition.parts) parts.push(await alternativesOf(part, planning));
  if (condition.kind === "and") return parts.reduce(both, { ...unbounded, isExact: true });
  const all = parts.flatMap((part) => part.all);
  const isExact = parts.every((part) => part.isExact);
  return all.length > sqlLimits.alternativesMax ? unbounded : { all, isExact };
}

function both(one: Alternatives, other: Alternatives): Alternatives {
  if (one.all.length * other.all.length > sqlLimits.alternativesMax) {
    return { all: one.all.length < other.all.length ? one.all : other.all, isExact: false };
  }
  const all = one.all.flatMap((first) =>
    other.all.flatMap((second) => {
      const joint = new Map(first);
      for (const [name, bounds] of second) {
        joint.set(name, intersection(bounds, joint.get(name) ?? everything));
      }
      return [...joint.values()].some(isEmpty) ? [] : [joint];
    }),
  );
  return { all, isExact: one.isExact && other.isExact };
}

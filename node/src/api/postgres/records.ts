/** Describes and executes queries on records, with PostgreSQL's types in place of DuckDB's. */
import type { SqlAccess, SqlQueries, SqlQuery } from "#api/etcd";
import { inSlices } from "#api/grpc";
import { SqlError, type Parameter } from "#sql";
import { bufferOf, textOf } from "./fields.ts";
import { anyUsesIn, operandsIn, withInLists, type AnyUse } from "./protocol/untyped-parameters.ts";
import { withShortNames } from "./protocol/column-names.ts";
import {
  isBinary,
  type Arguments,
  type Description,
  type Query,
  type Rows,
} from "./protocol/effects.ts";
import { QueryQueue } from "./query-queue.ts";
import { parameterItems } from "./values/arrays.ts";
import { indexRows } from "./values/index-rows.ts";
import { parameterFrom } from "./values/parameters.ts";
import { columnFrom, rowsFrom } from "./values/rows.ts";
import { typeOfDuckDb, typeOfOid } from "./values/types.ts";

interface Asked {
  readonly query: Query;
  readonly access: SqlAccess;
}

/** PostgreSQL's own type for a literal in quotes. */
const unknownOid = 705;

export class Records {
  readonly #queries: SqlQueries;
  readonly #queue: QueryQueue;

  constructor(queries: SqlQueries, runningMax: number) {
    this.#queries = queries;
    this.#queue = new QueryQueue(runningMax);
  }

  async describe({ query, access }: Asked): Promise<Description> {
    const uses = untypedArraysOf(query);
    const text = withInLists(query.text, { uses, listOf: (index) => `$${index + 1}` });
    const parameters = query.oids.map((oid) => ({ text: null, type: typeOfOid(oid)?.duckDb }));
    const { columns, parameterTypes } = await this.#run(
      { ...access, query: text, parameters },
      (one) => this.#queries.describe(one),
    );
    const arrays = new Set(uses.map(({ index }) => index));
    const oids = query.oids.map((oid, index) => {
      const type = (parameterTypes[index] ?? "") + (arrays.has(index) ? "[]" : "");
      return isOpen(oid) ? typeOfDuckDb(type).oid : oid;
    });
    return { oids, columns: withShortNames(columns, query.text).map(columnFrom) };
  }

  async execute(asked: Asked, bound: Arguments): Promise<Rows> {
    const { query, access } = asked;
    const uses = untypedArraysOf(query).filter(({ index }) => !isBinary(bound.formats, index));
    const arrays = new Set(uses.map(({ index }) => index));
    const values = bound.values.map((value, index) => (arrays.has(index) ? undefined : value));
    const oids = await this.#oidsFor(asked, { ...bound, values });
    const parameters = values.map((value, index) =>
      parameterFrom(value, { oid: oids[index] ?? 0, isBinary: isBinary(bound.formats, index) }),
    );
    const lists = new Map<number, string>();
    for (const index of arrays) {
      const value = bound.values[index];
      const items = value === undefined ? [undefined] : parameterItems(textOf(value));
      const list = spread(items, { index, parameters });
      lists.set(index, items.length === 0 ? `select ${list} where false` : list);
    }
    const text = withInLists(query.text, { uses, listOf: (index) => lists.get(index) ?? "" });
    const response = await this.#run({ ...access, query: text, parameters }, (one) =>
      this.#queries.execute(one),
    );
    const result = await inSlices(indexRows(response), access.caller);
    return rowsFrom({ ...result, columns: withShortNames(result.columns, query.text) });
  }

  /** DuckDB infers no type for `$1` in `total * $1`, so the query is tried again with numbers. */
  #run<Value>(query: SqlQuery, ask: (query: SqlQuery) => Promise<Value>): Promise<Value> {
    const withNumbers = (error: unknown): Promise<Value> => {
      if (!(error instanceof SqlError) || error.kind !== "binding") throw error;
      const operands = operandsIn(query.query).filter(
        (at) => query.parameters[at]?.type === undefined,
      );
      if (operands.length === 0) throw error;
      const parameters = query.parameters.map((one, at) =>
        operands.includes(at) ? { ...one, type: "DECIMAL" } : one,
      );
      return ask({ ...query, parameters });
    };
    return this.#queue.run(() => ask(query).catch(withNumbers), query.caller.signal);
  }

  /** DuckDB reads an untyped value itself, unless it is binary or may be an array or `bytea`. */
  async #oidsFor(asked: Asked, { values, formats }: Arguments): Promise<readonly number[]> {
    const { oids } = asked.query;
    const needsType = values.map((value, index) => {
      if (value === undefined || !isOpen(oids[index] ?? 0)) return false;
      return (
        isBinary(formats, index) || /^(?:\{|\\x)/.test(bufferOf(value).toString("latin1", 0, 2))
      );
    });
    if (!needsType.includes(true)) return oids;
    const described = await this.describe(asked);
    return oids.map((oid, index) =>
      needsType[index] === true ? (described.oids[index] ?? 0) : oid,
    );
  }
}

function isOpen(oid: number): boolean {
  return oid === 0 || oid === unknownOid;
}

function untypedArraysOf({ text, oids }: Query): readonly AnyUse[] {
  return oids.some(isOpen) ? anyUsesIn(text).filter(({ index }) => isOpen(oids[index] ?? -1)) : [];
}

/** Puts the first item at the array's index, appends the others, and returns their placeholders. */
function spread(
  [first, ...others]: readonly (string | undefined)[],
  { index, parameters }: { readonly index: number; readonly parameters: Parameter[] },
): string {
  parameters[index] = { text: first ?? null };
  const places = others.map((item) => parameters.push({ text: item ?? null }));
  return [index + 1, ...places].map((place) => `$${place}`).join(",");
}

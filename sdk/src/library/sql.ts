/** SQL for programs: 64-bit integers are bigints, and decimals are strings. */
import { ChainError } from "@pyralog/chain/base";
import type { etcd } from "@pyralog/chain/codec";
import { querySql, type NearestNode } from "#data";

export interface SqlOptions {
  /** A past revision, or one for each named shard if the query reads several. */
  readonly revision?: bigint | Readonly<Record<string, bigint>>;
  /** The values of `$1`, `$2`, … A string takes the type that its place in the query needs. */
  readonly parameters?: readonly (SqlValue | readonly SqlValue[])[];
}

type SqlValue = string | number | bigint | boolean | Date | null;

export interface SqlResult {
  readonly columns: readonly string[];
  /** DuckDB's name of each column's type. */
  readonly types: readonly string[];
  readonly rows: readonly (readonly unknown[])[];
  /** By shard; an unsharded cluster is `root`. */
  readonly revisions: Readonly<Record<string, bigint>>;
  /** By prefix, the records whose values are not JSON objects, and whose fields are thus NULL. */
  readonly unreadable: readonly {
    readonly prefix: string;
    readonly count: number;
    readonly firstKey: string;
  }[];
  /** For people: the unreadable records, and columns that differ from what the records say. */
  readonly warnings: readonly string[];
}

const wideInteger = /^(?:U?BIGINT|U?HUGEINT|BIGNUM)$/;

/** @internal Left out of the published types, which must not need Node's. */
export async function sqlAt(
  nearest: Pick<NearestNode, "call">,
  { query, revision, parameters = [] }: SqlOptions & { readonly query: string },
): Promise<SqlResult> {
  if (typeof query !== "string") throw invalid("a query is a string");
  if (!Array.isArray(parameters)) throw invalid("parameters are an array");
  const request = {
    query,
    revisions: revisionsIn(revision),
    parameters: Array.from(parameters, parameterFrom),
  };
  const response = await querySql((method) => nearest.call(method, { request, repeatable: true }));
  const types = response.columns.map(({ type }) => type);
  const areWide = types.map((type) => wideInteger.test(type));
  const rowFrom = (json: string): readonly unknown[] => {
    const cells: readonly unknown[] = JSON.parse(json);
    return cells.map((cell, at) =>
      areWide[at] === true && typeof cell === "string" ? BigInt(cell) : cell,
    );
  };
  return {
    columns: response.columns.map(({ name }) => name),
    types,
    rows: response.rows.map(rowFrom),
    revisions: Object.fromEntries(response.revisions.map((one) => [one.shard, one.revision])),
    unreadable: response.unreadable.map((one) => ({ ...one, count: Number(one.count) })),
    warnings: response.warnings,
  };
}

function parameterFrom(given: unknown, at: number): etcd.SqlParameter {
  const items = Array.from(Array.isArray(given) ? given : [given], (item) => scalarFrom(item, at));
  if (!Array.isArray(given) && items[0] !== undefined) return items[0];
  const types = new Set(items.filter(({ isNull }) => !isNull).map(({ type }) => type));
  // Numbers of different widths make one list.
  const widest = ["decimal", "hugeint", "bigint"].filter((type) => types.has(type));
  if (types.size > Math.max(1, widest.length)) throw invalid(`$${at + 1} mixes types in a list`);
  const [type = ""] = [...widest, ...types];
  const texts = items.map(({ value, isNull }) => (isNull ? null : value));
  return { value: JSON.stringify(texts), type: `${type === "" ? "text" : type}[]`, isNull: false };
}

/** A number means what its digits would in the query, so that `total = $1` finds 19.99. */
function scalarFrom(given: unknown, at: number): etcd.SqlParameter {
  if (given === null) return { value: "", type: "", isNull: true };
  if (typeof given === "string" && given.isWellFormed()) return typed("", given);
  if (typeof given === "boolean") return typed("boolean", String(given));
  if (typeof given === "number") {
    return typed(Number.isSafeInteger(given) ? "bigint" : "decimal", String(given));
  }
  if (typeof given === "bigint") {
    return typed(BigInt.asIntN(64, given) === given ? "bigint" : "hugeint", String(given));
  }
  if (given instanceof Date && !Number.isNaN(given.getTime())) {
    return typed("timestamptz", given.toISOString());
  }
  const kinds = "a well-formed string, a number, bigint, boolean, Date, null, or a list of these";
  throw invalid(`$${at + 1} must be ${kinds}`);
}

function typed(type: string, value: string): etcd.SqlParameter {
  return { value, type, isNull: false };
}

function revisionsIn(given: SqlOptions["revision"]): readonly etcd.ShardRevision[] {
  if (given === undefined) return [];
  return Object.entries(typeof given === "object" ? given : { "": given }).map(
    ([shard, revision]) => {
      const isValid = typeof revision === "bigint" && revision > 0n && revision < 2n ** 63n;
      if (!isValid) throw invalid("a revision is a positive bigint, such as 42n");
      return { shard, revision };
    },
  );
}

function invalid(message: string): ChainError {
  return new ChainError({ code: "USAGE", message });
}

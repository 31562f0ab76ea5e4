/** Searches of a table for programs. */
import { ChainError } from "@pyralog/chain/base";
import type { etcd } from "@pyralog/chain/codec";
import { findPages, type DataNode, type NearestNode } from "#data";

/** Give a decimal as a string, to keep its digits. */
type Operand = string | number | bigint | boolean | Date;
type Comparison = { readonly [Name in "eq" | "ne" | "lt" | "lte" | "gt" | "gte"]?: Operand };

/** By column, a value or comparisons: `{ customer: "ada", total: { gte: 100 } }`. */
export type Conditions = Readonly<Record<string, Operand | Comparison>>;

export interface FindOptions {
  readonly limit?: number;
  readonly revision?: bigint;
}

export interface Found {
  /** Keys and values as UTF-8 text. */
  readonly records: readonly {
    readonly key: string;
    readonly value: string;
    readonly modRevision: bigint;
  }[];
  readonly revision: bigint;
  /** How many records were read, and the column whose index they were read through. */
  readonly examined: number;
  readonly index: string | undefined;
}

const operators = new Map([
  ["eq", "="],
  ["ne", "!="],
  ["lt", "<"],
  ["lte", "<="],
  ["gt", ">"],
  ["gte", ">="],
]);
const decoder = new TextDecoder();

/** @internal Left out of the published types, which must not need Node's. */
export async function findAt(
  nearest: NearestNode,
  { table, where, limit, revision }: FindOptions & { table: string; where: Conditions },
): Promise<Found> {
  if (typeof table !== "string") throw invalid("a table's name is a string");
  if (limit !== undefined && !(Number.isSafeInteger(limit) && limit > 0)) {
    throw invalid("a limit is a positive whole number");
  }
  const request = {
    table,
    conditions: conditionsIn(where),
    limit: limit ?? 0,
    revision: revision === undefined ? 0n : revisionIn(revision),
    misfitsOnly: false,
  };
  return nearest.use((node) => collect(node, request), { repeatable: true });
}

async function collect(node: DataNode, request: etcd.FindRequest): Promise<Found> {
  const records: Found["records"][number][] = [];
  let [examined, revision, index] = [0, 0n, ""];
  for await (const page of findPages(node, request)) {
    for (const { key, value, modRevision } of page.kvs) {
      records.push({ key: decoder.decode(key), value: decoder.decode(value), modRevision });
    }
    examined += page.examined;
    revision = page.header?.revision ?? 0n;
    index ||= page.index;
  }
  return { records, revision, examined, index: index === "" ? undefined : index };
}

function conditionsIn(where: unknown): readonly etcd.FindCondition[] {
  if (!isPlainObject(where)) throw invalid('conditions are an object, such as { customer: "ada" }');
  return Object.entries(where).flatMap(([column, given]) => {
    const comparisons = Object.entries(isPlainObject(given) ? given : { eq: given });
    if (comparisons.length === 0) throw invalid(`the condition on ${column} is empty`);
    return comparisons.map(([name, operand]) => {
      const operator = operators.get(name);
      if (operator === undefined) throw invalid(`${name} is none of eq, ne, lt, lte, gt and gte`);
      return { column, operator, value: textFrom(operand, column) };
    });
  });
}

function isPlainObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return Object.prototype.toString.call(value) === "[object Object]";
}

function textFrom(operand: unknown, column: string): string {
  if (operand instanceof Date && !Number.isNaN(operand.getTime())) return operand.toISOString();
  if (["string", "number", "bigint", "boolean"].includes(typeof operand)) return String(operand);
  throw invalid(`compare ${column} with a string, a number, a bigint, a boolean or a Date`);
}

function revisionIn(revision: unknown): bigint {
  if (typeof revision === "bigint" && revision > 0n && revision < 2n ** 63n) return revision;
  throw invalid("a revision is a positive bigint, such as 42n");
}

function invalid(message: string): ChainError {
  return new ChainError({ code: "USAGE", message });
}

/** A search's conditions: whether a record meets them, and which keys or index entries may. */
import { bytesFromText, latin1FromBytes } from "@pyralog/chain/base";
import type { etcd } from "@pyralog/chain/codec";
import { RecordFields, sortKeyFromLiteral, tableLimits, type ColumnType } from "#cluster/columns";
import { spanOf, type KeyRange } from "#cluster/mvcc";
import { rangeOfPrefix } from "#cluster/replicas";
import { columnsOf, invalid, quoted, sortKeyOf } from "#cluster/tables";
import type { IndexLookup, ValueBound } from "./open-index.ts";

interface Condition extends etcd.FindCondition {
  /** Undefined for the record's key. */
  readonly type: ColumnType | undefined;
  readonly sortKey: string;
  readonly holds: (own: string, operand: string) => boolean;
}

type Lookup = Pick<IndexLookup, "column" | "lower" | "upper">;

const operators = new Map<string, Condition["holds"]>([
  ["=", (own, operand) => own === operand],
  ["!=", (own, operand) => own !== operand],
  ["<", (own, operand) => own < operand],
  ["<=", (own, operand) => own <= operand],
  [">", (own, operand) => own > operand],
  [">=", (own, operand) => own >= operand],
]);

export class Conditions {
  readonly #table: etcd.Table;
  readonly #all: readonly Condition[];
  readonly #fields = new RecordFields();

  /** @throws ClusterError */
  constructor(table: etcd.Table, given: readonly etcd.FindCondition[]) {
    const { conditionsMax } = tableLimits;
    if (given.length > conditionsMax) throw invalid(`give at most ${conditionsMax} conditions`);
    this.#table = table;
    this.#all = given.map((condition) => checked(table, condition));
  }

  holdFor({ key, value }: etcd.KeyValue): boolean {
    if (this.#all.length > 0) this.#fields.read(spanOf(value));
    return this.#all.every(({ column, type, sortKey, holds }) => {
      const own = type ? sortKeyOf({ column, type }, this.#fields) : latin1FromBytes(key);
      return own !== undefined && holds(own, sortKey);
    });
  }

  /** At least the keys that may match. */
  get range(): KeyRange {
    const whole = rangeOfPrefix(latin1FromBytes(this.#table.prefix));
    const { lower, upper } = this.#limitsOf("key");
    const [from, to] = [
      lower?.sortKey ?? "",
      upper === undefined ? whole.to : `${upper.sortKey}\0`,
    ];
    return { from: from > whole.from ? from : whole.from, to: to < whole.to ? to : whole.to };
  }

  /** The indexes that narrow the search, the most promising first. One key needs none. */
  get lookups(): readonly Lookup[] {
    if (this.#rankOf("key") === equalRank) return [];
    return this.#table.indexes
      .map(({ column }) => ({ column, rank: this.#rankOf(column) }))
      .filter(({ rank }) => rank > 0)
      .toSorted((one, other) => other.rank - one.rank)
      .map(({ column }) => {
        const { lower, upper } = this.#limitsOf(column);
        return { column, lower: lower && boundOf(lower), upper: upper && boundOf(upper) };
      });
  }

  #rankOf(column: string): number {
    if (this.#all.some((one) => one.column === column && one.operator === "=")) return equalRank;
    const { lower, upper } = this.#limitsOf(column);
    return Number(lower !== undefined) + Number(upper !== undefined);
  }

  /** The tightest conditions from below and from above. */
  #limitsOf(column: string): { lower: Condition | undefined; upper: Condition | undefined } {
    const own = this.#all
      .filter((one) => one.column === column)
      .toSorted(
        (one, other) => Number(one.sortKey > other.sortKey) - Number(one.sortKey < other.sortKey),
      );
    return {
      lower: own.findLast(({ operator }) => operator === "=" || operator.startsWith(">")),
      upper: own.find(({ operator }) => operator === "=" || operator.startsWith("<")),
    };
  }
}

const equalRank = 3;

function boundOf({ value, operator }: Condition): ValueBound {
  return { value, isInclusive: operator.endsWith("=") };
}

function checked(table: etcd.Table, condition: etcd.FindCondition): Condition {
  const { column, operator, value } = condition;
  const holds = operators.get(operator);
  if (holds === undefined)
    throw invalid(`an operator is one of ${[...operators.keys()].join(" ")}`);
  if (column === "key") {
    return { ...condition, holds, type: undefined, sortKey: latin1FromBytes(bytesFromText(value)) };
  }
  const type = columnsOf(table).find(({ name }) => name === column)?.type;
  if (type === undefined)
    throw invalid(`${table.name} has no column ${quoted(column)}; see table show`);
  if (type.kind === "json") throw invalid(`${quoted(column)} is json, which only SQL compares`);
  const sortKey = sortKeyFromLiteral(type, value);
  if (sortKey.kind === "refused") throw invalid(`the value for ${quoted(column)} ${sortKey.error}`);
  return { ...condition, holds, type, sortKey: sortKey.value };
}

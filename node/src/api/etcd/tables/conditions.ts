/** A search's conditions: whether a record meets them, and which keys or index entries may. */
import { bytesFromText, latin1FromBytes } from "@pyralog/chain/base";
import type { etcd } from "@pyralog/chain/codec";
import { RecordFields, sortKeyFromLiteral, tableLimits, type ColumnType } from "#cluster/columns";
import { endless, isSingle, spanOf, type KeyRange } from "#cluster/mvcc";
import { rangeOfPrefix } from "#cluster/replicas";
import { columnsOf, invalid, quoted, sortKeyOf } from "#cluster/tables";
import type { Lookup } from "#sql";

interface Condition extends etcd.FindCondition {
  /** Undefined for the record's key. */
  readonly type: ColumnType | undefined;
  readonly sortKey: string;
  readonly holds: (own: string, operand: string) => boolean;
}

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
    return this.#boundsOf("key", rangeOfPrefix(latin1FromBytes(this.#table.prefix)));
  }

  /** The indexes that narrow the search, the most promising first. One key needs none. */
  get lookups(): readonly Lookup[] {
    const { range } = this;
    if (isSingle(range)) return [];
    return this.#table.indexes
      .map(({ column }) => ({
        column,
        range,
        bounds: this.#boundsOf(column, { from: "", to: endless }),
      }))
      .filter(({ bounds }) => rankOf(bounds) > 0)
      .toSorted((one, other) => rankOf(other.bounds) - rankOf(one.bounds));
  }

  /** The sort keys within `whole` that the conditions on the column leave. */
  #boundsOf(column: string, whole: KeyRange): KeyRange {
    let { from, to } = whole;
    for (const { operator, sortKey } of this.#all.filter((one) => one.column === column)) {
      const lower = operator === ">" ? `${sortKey}\0` : sortKey;
      const upper = operator === "<" ? sortKey : `${sortKey}\0`;
      if (/^[=>]/.test(operator) && lower > from) from = lower;
      if (/^[=<]/.test(operator) && upper < to) to = upper;
    }
    return { from, to };
  }
}

function rankOf(bounds: KeyRange): number {
  return isSingle(bounds) ? 3 : Number(bounds.from !== "") + Number(bounds.to !== endless);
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

import assert from "node:assert/strict";
import { bytesFromText, textFromBytes } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { parseColumnType, sortKeyFromLiteral } from "#cluster/columns";
import { boundsOf } from "#cluster/tables";

/** Columns as `name:type`, with `!` after the type for not null. */
export function aTable({ name = "t", prefix = "/p/", columns = ["n:integer"], ...more } = {}) {
  return {
    name,
    prefix: bytesFromText(prefix),
    columns: columns
      .map((column) => column.split(":"))
      .map(([field, type]) => ({
        name: field,
        type: type.replace("!", ""),
        isNotNull: type.endsWith("!"),
      })),
    isStrict: more.isStrict ?? false,
    indexes: (more.indexes ?? []).map((column) => ({ ...etcd.tableIndexWire.empty(), column })),
  };
}

export const aCommand = (fields) => ({ tables: { ...etcd.tablesCommandWire.empty(), ...fields } });

/** Creates or replaces the table. */
export const defining = (machine, after) =>
  aCommand({ change: { before: machine.tables.get(after.name), after } });

/** The keys that the index of the table `t` finds; undefined if it is not usable. */
export function keysByIndex(machine, { column = "n", lower, upper, revision = machine.revision }) {
  const { prefix, columns } = machine.tables.get("t");
  const { type } = columns.find(({ name }) => name === column);
  const boundOf = (bound) =>
    bound === undefined
      ? undefined
      : { ...bound, sortKey: sortKeyFromLiteral(parseColumnType(type), bound.value).value };
  const bounds = boundsOf({ lower: boundOf(lower), upper: boundOf(upper) });
  const keys = [];
  for (let { from } = bounds; ;) {
    const range = { key: prefix, rangeEnd: Uint8Array.of(0) };
    const read = { ...bounds, ...range, from, prefix, column, type, revision };
    const { isUsable, records, next } = machine.tables.indexes.read(read);
    if (isUsable === false) return undefined;
    for (const { key, modRevision } of etcd.rangeResponseWire.decode(records).kvs) {
      assert.ok(modRevision <= revision);
      keys.push(textFromBytes(key));
    }
    if (next.length === 0) return keys;
    from = next;
  }
}

export const equalTo = (value) => {
  const bound = { value: String(value), isInclusive: true };
  return { lower: bound, upper: bound };
};

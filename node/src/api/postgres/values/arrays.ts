/** Arrays of one dimension, which are DuckDB's lists. */
import { FieldReader, int32, sized } from "../fields.ts";
import { postgresLimits as limits } from "../limits.ts";
import { PostgresError, unsupported } from "../postgres-error.ts";
import type { Format } from "./format.ts";

type Items = readonly (string | undefined)[];

export function arrayOf(element: Format, elementOid: number): Format {
  return {
    fromJson(value) {
      const items: readonly unknown[] = Array.isArray(value) ? value : [];
      return arrayText(items.map((item) => (item === null ? undefined : element.fromJson(item))));
    },
    toBinary(text) {
      const items = itemsFrom(text);
      const dimension = items.length === 0 ? [] : [items.length, 1];
      const head = [dimension.length / 2, Number(items.includes(undefined)), elementOid];
      const values = items.map((item) => (item === undefined ? item : element.toBinary(item)));
      return Buffer.concat([...[...head, ...dimension].map(int32), ...sized(values)]);
    },
    fromBinary(reader) {
      const [dimensions, , oid] = [reader.int32(), reader.int32(), reader.int32()];
      if (dimensions > 1) throw nested();
      if (dimensions < 0 || oid !== elementOid) throw reader.malformed();
      const [count = 0] = dimensions === 0 ? [] : [reader.int32(), reader.int32()];
      assertFew(count);
      const items = Array.from({ length: count }, () => {
        const value = reader.value();
        const inner = value && new FieldReader(value, "invalidBinaryRepresentation");
        return inner?.end(element.fromBinary(inner));
      });
      return arrayText(items);
    },
    toParameter(text) {
      const items = parameterItems(text).map((item) =>
        item === undefined ? null : (element.toParameter?.(item) ?? item),
      );
      return JSON.stringify(items);
    },
  };
}

/** @throws PostgresError */
export function parameterItems(text: string): Items {
  return itemsFrom(text, assertFew);
}

function arrayText(items: Items): string {
  const written = items.map((item) => {
    if (item === undefined) return "NULL";
    return /^$|^null$|[{},"\\ \t\n\r\v\f]/i.test(item) ? quoted(item) : item;
  });
  return `{${written.join(",")}}`;
}

function quoted(item: string): string {
  return `"${item.replaceAll(/["\\]/g, String.raw`\$&`)}"`;
}

function itemsFrom(text: string, checkCount?: (count: number) => void): Items {
  if (text === "{}") return [];
  if (text.startsWith("{{")) throw nested();
  const item = /(?: *"([^"\\]*(?:\\[^][^"\\]*)*)" *|([^{},"\\]+))(?:,(?!$)|\}$)/y;
  const items: (string | undefined)[] = [];
  for (item.lastIndex = 1; item.lastIndex < text.length || items.length === 0;) {
    const found = text.startsWith("{") ? item.exec(text) : null;
    if (found === null)
      throw new PostgresError("invalidTextRepresentation", "malformed array literal");
    items.push(itemFrom(found));
    checkCount?.(items.length);
  }
  return items;
}

function itemFrom([, inQuotes, bare = ""]: RegExpExecArray): string | undefined {
  if (inQuotes !== undefined) return inQuotes.replaceAll(/\\([^])/g, "$1");
  const item = bare.replace(/^ +/, "").replace(/(?<! ) +$/, "");
  return item.toUpperCase() === "NULL" ? undefined : item;
}

function assertFew(count: number): void {
  if (count <= limits.arrayItemsMax) return;
  const message = `an array parameter has at most ${limits.arrayItemsMax} elements`;
  throw new PostgresError("programLimitExceeded", message);
}

function nested(): PostgresError {
  return unsupported("an array parameter can have only one dimension");
}

/**
 * Does what `compile.ts` does without generating code, and more slowly. A bundler for browsers
 * puts it in that file's place, because a page's CSP may forbid `new Function`.
 */
import { emptyBytes } from "#base";
import { codecError } from "./codec-error.ts";
import type { Compiled, NamedField } from "./compile.ts";
import type { Reader } from "./reader.ts";
import { scalars, type ScalarName } from "./scalars.ts";
import type { Writer } from "./writer.ts";

type Values = Record<string, unknown>;

const zeros: Readonly<Record<ScalarName, unknown>> = {
  string: "",
  bytes: emptyBytes,
  bool: false,
  uint32: 0,
  int32: 0,
  safeUint64: 0,
  uint64: 0n,
  int64: 0n,
  fixed64: 0n,
  sfixed64: 0n,
};

const writeMethods = {
  string: "string",
  bytes: "bytes",
  uint32: "uint32",
  int32: "int32",
  safeUint64: "uint32",
  uint64: "varint",
  int64: "varint",
  fixed64: "fixed64",
  sfixed64: "fixed64",
} as const;

/** `fields` must be sorted by field number. */
export function compile<Value>(name: string, fields: readonly NamedField[]): Compiled<Value> {
  const byNumber = new Map(fields.map((field) => [field.number, field]));
  const empty = (): Values => Object.fromEntries(fields.map((one) => [one.name, absentOf(one)]));
  return {
    empty: () => empty() as Value,
    read(reader) {
      const values = empty();
      for (let last = 0; !reader.atEnd;) {
        const tag = reader.tag();
        const [number, wireType] = [tag >>> 3, tag & 7];
        const field = byNumber.get(number);
        if (reader.strict) checkOrder(field, { number, last });
        last = number;
        if (field === undefined) reader.unknown(number, wireType, name);
        else readField(reader, { field, wireType, values });
      }
      return values as Value;
    },
    write(writer, whole) {
      for (const field of fields) writeField(writer, [field, (whole as Values)[field.name]]);
    },
  };
}

function absentOf({ form, content }: NamedField): unknown {
  if (form === "single") return zeros[content as ScalarName];
  if (form === "embedded") return (content as Compiled<unknown>).empty();
  return form === "optional" ? undefined : [];
}

function checkOrder(
  field: NamedField | undefined,
  { number, last }: { readonly number: number; readonly last: number },
): void {
  if (number < last) throw codecError("FIELD_ORDER", { field: number });
  const mayRepeat = field === undefined || field.form === "list" || field.form === "repeated";
  if (number === last && !mayRepeat) throw codecError("FIELD_REPEATED", { field: number });
}

function wireTypeOf({ content }: NamedField): number {
  return typeof content === "string" ? scalars[content].wireType : 2;
}

function isZero(value: unknown, { content }: NamedField): boolean {
  return value instanceof Uint8Array ? value.length === 0 : value === zeros[content as ScalarName];
}

function readField(
  reader: Reader,
  read: { readonly field: NamedField; readonly wireType: number; readonly values: Values },
): void {
  const { field, wireType, values } = read;
  const { name, number, form } = field;
  const list = values[name];
  if (Array.isArray(list) && wireType === 2 && wireTypeOf(field) !== 2) {
    return readPacked(reader, { field, list });
  }
  if (wireType !== wireTypeOf(field)) {
    throw codecError("WIRE_TYPE_MISMATCH", { field: number, wireType });
  }
  if (Array.isArray(list)) {
    reader.item();
    list.push(readValue(reader, field));
    return;
  }
  values[name] = readValue(reader, field);
  if (reader.strict && form === "single" && isZero(values[name], field)) {
    throw codecError("FIELD_DEFAULT", { field: number });
  }
}

function readPacked(reader: Reader, { field, list }: { field: NamedField; list: unknown[] }): void {
  const outer = reader.enter();
  while (!reader.atEnd) {
    reader.item();
    list.push(readValue(reader, field));
  }
  reader.leave(outer);
  if (reader.strict && list.length === 0) {
    throw codecError("FIELD_DEFAULT", { field: field.number });
  }
}

function readValue(reader: Reader, { content }: NamedField): unknown {
  if (typeof content === "string") return reader[content]();
  const outer = reader.descend();
  const value = (content as Compiled<unknown>).read(reader);
  reader.ascend(outer);
  return value;
}

function writeField(writer: Writer, [field, value]: readonly [NamedField, unknown]): void {
  if (value === undefined || (field.form === "single" && isZero(value, field))) return;
  const items: readonly unknown[] = Array.isArray(value) ? value : [value];
  if (field.form === "packed" && items.length > 0) {
    writer.uint32(field.number * 8 + 2);
    const opened = writer.open();
    for (const item of items) writeValue(writer, [field, item]);
    writer.close(opened);
    return;
  }
  for (const item of items) {
    writer.uint32(field.number * 8 + wireTypeOf(field));
    writeValue(writer, [field, item]);
  }
}

function writeValue(writer: Writer, [{ content }, value]: readonly [NamedField, unknown]): void {
  if (content === "bool") return writer.uint32(value === true ? 1 : 0);
  if (typeof content === "string") return writer[writeMethods[content]](value as never);
  const opened = writer.open();
  (content as Compiled<unknown>).write(writer, value);
  writer.close(opened);
}

import type { Fragment, ParamType, Result } from "ethers";
import type { Json } from "@pyralog/chain/types";
import { usage } from "#context";
import { plain } from "#text";

/** Converts an address in any accepted form to `0x…`. */
type Spell = (text: string) => string;

const quotedMax = 60;

/** @throws CommandError `USAGE` naming the first argument that does not match its type */
export function valuesFromTexts(
  types: readonly ParamType[],
  typed: { readonly texts: readonly string[]; readonly spell: Spell; readonly of: string },
): readonly unknown[] {
  const { texts, spell, of } = typed;
  if (texts.length !== types.length) {
    const wanted = types.map(nameOf).join(", ");
    const all = wanted === "" ? "nothing" : wanted;
    throw usage(`${of} takes ${all}, but ${texts.length} arguments were given`);
  }
  return types.map((type, index) => valueFromText(type, { text: texts[index] ?? "", spell }));
}

interface Typed {
  readonly text: string;
  readonly spell: Spell;
}

function valueFromText(type: ParamType, { text, spell }: Typed): unknown {
  if (!type.isArray() && !type.isTuple()) return scalarFromText(type, { text, spell });
  return valueFromJson(type, { json: jsonFrom(type, text), spell });
}

function jsonFrom(type: ParamType, text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    throw unfit(type, text);
  }
}

/** Numbers inside lists may be quoted; large ones must be. */
function valueFromJson(
  type: ParamType,
  { json, spell }: { readonly json: unknown; readonly spell: Spell },
): unknown {
  if (type.isArray()) {
    const { arrayLength, arrayChildren } = type;
    if (!Array.isArray(json) || (arrayLength !== -1 && json.length !== arrayLength)) {
      throw unfit(type, JSON.stringify(json));
    }
    return json.map((item: unknown) => valueFromJson(arrayChildren, { json: item, spell }));
  }
  if (type.isTuple()) {
    return type.components.map((part, index) => {
      const key = Array.isArray(json) ? index : part.name;
      const item: unknown = Reflect.get(Object(json), key);
      if (item === undefined) throw unfit(type, JSON.stringify(json));
      return valueFromJson(part, { json: item, spell });
    });
  }
  const isScalar = typeof json === "string" || typeof json === "boolean";
  if (isScalar || Number.isSafeInteger(json)) {
    return scalarFromText(type, { text: String(json), spell });
  }
  if (typeof json === "number") {
    throw usage(`a number of ${nameOf(type)} needs quotes: "…", because JSON may round it`);
  }
  throw unfit(type, JSON.stringify(json));
}

function scalarFromText(type: ParamType, { text, spell }: Typed): unknown {
  if (type.type === "string") return text;
  if (type.type === "address") return spell(text);
  const [, kind = ""] = /^([a-z]+)\d*$/.exec(type.type) ?? [];
  const value = readers.get(kind)?.(text, type.type);
  if (value === undefined) throw unfit(type, text);
  return value;
}

type Read = (...of: readonly [text: string, type: string]) => unknown;

/** Parsers by ABI type without its size. Each returns undefined for invalid text. */
const readers: ReadonlyMap<string, Read> = new Map<string, Read>([
  ["bool", (text) => (text === "true" || text === "false" ? text === "true" : undefined)],
  ["bytes", bytesIn],
  ["int", wholeIn],
  ["uint", wholeIn],
]);

function bytesIn(...[text, type]: Parameters<Read>): string | undefined {
  const size = /\d+$/.exec(type)?.[0];
  const isLong = size === undefined || text.length === 2 + 2 * Number(size);
  return isLong && /^0x(?:[0-9a-f]{2})*$/i.test(text) ? text : undefined;
}

function wholeIn(...[text, type]: Parameters<Read>): bigint | undefined {
  if (!/^(?:-?\d{1,78}|0x[0-9a-f]{1,64})$/i.test(text)) return undefined;
  const [value, bits] = [BigInt(text), Number(/\d+$/.exec(type)?.[0] ?? 256)];
  const held = type.startsWith("u") ? BigInt.asUintN(bits, value) : BigInt.asIntN(bits, value);
  return held === value ? value : undefined;
}

function unfit(type: ParamType, text: string): Error {
  const quoted = text.length <= quotedMax ? text : `${text.slice(0, quotedMax)}…`;
  return usage(`${quoted} is no ${nameOf(type)}${remedies.get(type.baseType) ?? ""}`);
}

const remedies: ReadonlyMap<string, string> = new Map([
  ["array", '; write a list such as ["1", "2"]'],
  ["tuple", '; write its parts in their order, such as ["1", "0x…"], or by name'],
  ["bool", "; write true or false"],
]);

function nameOf({ name, type }: ParamType): string {
  return name === "" ? type : `${type} ${name}`;
}

/** Numbers become strings, since they may exceed JSON's safe range. */
export function jsonFromValue(type: ParamType, value: unknown): Json {
  const at = (index: number): unknown => Reflect.get(Object(value), index);
  if (type.isArray()) {
    const length = Number(Reflect.get(Object(value), "length"));
    return Array.from({ length }, (_, index) => jsonFromValue(type.arrayChildren, at(index)));
  }
  if (type.isTuple()) {
    const parts = type.components.map((part, index) => jsonFromValue(part, at(index)));
    const names = type.components.map(({ name }) => name);
    if (names.includes("")) return parts;
    return Object.fromEntries(names.map((name, index) => [name, parts[index] ?? null]));
  }
  return typeof value === "boolean" ? value : String(value);
}

export function textFromValue(type: ParamType, value: unknown): string {
  const json = jsonFromValue(type, value);
  return typeof json === "object" ? JSON.stringify(json) : String(json);
}

/** `Transfer(from = 0x…, to = 0x…, value = 5)` */
export function namedText(fragment: Fragment & { readonly name: string }, args: Result): string {
  const parts = fragment.inputs.map((type, index) => {
    const text = textFromValue(type, args[index]);
    return type.name === "" ? text : `${type.name} = ${text}`;
  });
  return plain(`${fragment.name}(${parts.join(", ")})`);
}

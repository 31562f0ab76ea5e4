/** A message's fields in people's units: coins, percentages and durations. */
import { latin1FromBytes } from "@pyralog/chain/base";
import type { Message } from "@pyralog/chain/codec";
import { createJsonFields, isMessage, withPoint, type JsonField } from "@pyralog/chain/proto-json";
import type { Speaker } from "#words";

const fieldsOf = createJsonFields(() => ({}));
const units = Object.entries({ days: 86_400n, h: 3_600n, min: 60n });
/** Fractions that the wire does not mark: gov's have a point, and slashing's are ASCII bytes. */
const fraction = /^(?:quorum|min_signed_per_window|slash_fraction_\w+|\w*threshold|\w+_ratio)$/;

/** By name, such as `voting period`. Nested messages are flattened. @throws ChainError */
export function fieldWords(
  wire: Message<object>,
  { bytes, speaker }: { readonly bytes: Uint8Array; readonly speaker: Speaker },
): ReadonlyMap<string, string> {
  return new Map(entriesOf(wire, { value: wire.decode(bytes), speaker }));
}

interface Place {
  readonly value: unknown;
  readonly speaker: Speaker;
}

function entriesOf(wire: Message<object>, { value, speaker }: Place): [string, string][] {
  return [...fieldsOf(wire).values()].flatMap((field): [string, string][] => {
    const place = { value: Reflect.get(Object(value), field.property), speaker };
    const name = field.name.replace(/_seconds$/, "").replaceAll("_", " ");
    const { content } = field;
    if (place.value === undefined) return [];
    if (!isMessage(content) || field.isList || isDuration(place.value)) {
      return [[name, valueWords(field, place)]];
    }
    const path = name === "params" ? "" : `${name} `;
    return entriesOf(content, place).map(([inner, words]) => [path + inner, words]);
  });
}

function valueWords(field: JsonField, { value, speaker }: Place): string {
  if (Array.isArray(value)) {
    const items = value.map((item: unknown) => valueWords(field, { value: item, speaker }));
    return items.length === 0 ? "none" : items.join(", ");
  }
  if (value === "") return "none";
  if (field.isDecimal || fraction.test(field.name)) return percentWords(field, value);
  if (value instanceof Uint8Array) return value.length === 0 ? "none" : `${value.length} bytes`;
  if (isDuration(value)) return durationWords(value.seconds, value.nanos);
  if (isCoin(value)) return speaker.amount({ denom: value.denom, amount: BigInt(value.amount) });
  if (isMessage(field.content)) {
    return entriesOf(field.content, { value, speaker }).flat().join(" ");
  }
  return scalarWords(field, { value, speaker });
}

function scalarWords({ name, enumeration }: JsonField, { value, speaker }: Place): string {
  if (typeof value === "boolean") return value ? "yes" : "no";
  const text = String(value);
  if (!/^\d+$/.test(text)) return text;
  if (name.endsWith("_seconds")) return durationWords(BigInt(text), 0);
  if (name.endsWith("_fee")) return speaker.amount({ denom: "apyr", amount: BigInt(text) });
  if (typeof value === "string") return text;
  const named = Object.entries(enumeration?.values ?? {}).find(([, each]) => each === value);
  return named?.[0] ?? BigInt(text).toLocaleString("en");
}

function percentWords({ isDecimal }: JsonField, value: unknown): string {
  const isAtomics = isDecimal || value instanceof Uint8Array;
  const text = value instanceof Uint8Array ? latin1FromBytes(value) : String(value);
  const [, whole, part = ""] = /^(\d+)(?:\.(\d+))?$/.exec(isAtomics ? withPoint(text) : text) ?? [];
  if (whole === undefined) return text === "" ? "none" : text;
  const rest = part.slice(2).replace(/0+$/, "");
  return `${BigInt(whole + part.padEnd(2, "0").slice(0, 2))}${rest === "" ? "" : `.${rest}`}%`;
}

/** Exact: in the largest unit that divides it. */
function durationWords(seconds: bigint, nanos: number): string {
  if (nanos !== 0) return `${Number(seconds) + nanos / 1e9} s`;
  const [unit, size] = units.find(([, each]) => seconds > each && seconds % each === 0n) ?? [
    "s",
    1n,
  ];
  return `${seconds / size} ${unit}`;
}

function isDuration(value: unknown): value is { seconds: bigint; nanos: number } {
  return typeof value === "object" && value !== null && "seconds" in value && "nanos" in value;
}

function isCoin(value: unknown): value is { denom: string; amount: string } {
  const isShaped = typeof value === "object" && value !== null && "denom" in value;
  return isShaped && "amount" in value && /^\d+$/.test(String(value.amount));
}

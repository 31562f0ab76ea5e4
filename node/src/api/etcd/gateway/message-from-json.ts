/**
 * Reads a request as protobuf's JSON mapping does. As with etcd, unknown fields and unknown names
 * of enumeration values are skipped: Patroni, for one, sends a field of its own with every request.
 * Our own messages refuse unknown fields, or a misspelt `is_strict` would make a lenient table.
 */
import { assert } from "@pyralog/chain/base";
import type { Message } from "@pyralog/chain/codec";
import { integerRange, isMessage, type JsonField } from "@pyralog/chain/proto-json";
import { GrpcError, statusCode } from "@pyralog/grpc";
import { jsonFieldsOf } from "./json-fields.ts";

/** A JSON number as it was written: lease ids have more digits than a double keeps. */
class Digits {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}

const integerTypes: ReadonlySet<unknown> = new Set(["int32", "int64", "uint64", "safeUint64"]);
/** `sql/query` was released with etcd's rule. */
const refusesUnknown = /^pyralog\.cluster\.v1\.(?!SqlRequest$|ShardRevision$)/;
const numberPattern =
  /^(?<whole>-?(?:0|[1-9]\d{0,63}))(?:\.(?<fraction>\d{1,64}))?(?:[eE](?<exponent>[+-]?\d{1,2}))?$/;

export function invalidRequest(message: string): GrpcError {
  return new GrpcError({ code: "REFUSED", status: statusCode.invalidArgument, message });
}

/** The protobuf bytes of a JSON object, whose depth the caller has bounded. @throws GrpcError */
export function messageFromJson(wire: Message<unknown>, json: Uint8Array): Uint8Array {
  let parsed: unknown;
  try {
    parsed = JSON.parse(new TextDecoder("utf-8", { fatal: true }).decode(json), keepDigits);
  } catch (error) {
    if (!(error instanceof SyntaxError || error instanceof TypeError)) throw error;
    throw invalidRequest(`invalid JSON: ${error.message}`);
  }
  return wire.encode(objectFrom(wire, parsed));
}

function keepDigits(_key: string, ...[value, context]: [unknown, { source?: string }?]): unknown {
  return typeof value === "number" ? new Digits(context?.source ?? String(value)) : value;
}

function objectFrom(wire: Message<unknown>, json: unknown): unknown {
  if (typeof json !== "object" || json === null || Array.isArray(json) || json instanceof Digits) {
    throw invalidRequest(`invalid value for ${wire.name}: expected an object`);
  }
  assertKnown(wire, json);
  const entries: [string, unknown][] = [];
  let alternative: JsonField | undefined;
  for (const field of jsonFieldsOf(wire).values()) {
    const given = givenFor(field, json);
    if (given === undefined) continue;
    if (field.isOneof && alternative !== undefined) {
      throw invalidRequest(`only one of ${alternative.name} and ${field.name} may be set`);
    }
    if (field.isOneof) alternative = field;
    const value = field.isList ? listFrom(field, given) : valueFrom(field, given);
    if (value !== undefined) entries.push([field.property, value]);
  }
  return Object.assign({}, wire.empty(), Object.fromEntries(entries));
}

function assertKnown(wire: Message<unknown>, json: object): void {
  if (!refusesUnknown.test(wire.name)) return;
  const fields = [...jsonFieldsOf(wire).values()];
  for (const given of Object.keys(json)) {
    if (fields.some(({ name, property }) => given === name || given === property)) continue;
    const known = fields.map(({ name }) => name).join(", ");
    throw invalidRequest(`unknown field ${JSON.stringify(given.slice(0, 64))}: expected ${known}`);
  }
}

/** `null` stands for an absent field. */
function givenFor({ name, property }: JsonField, json: object): unknown {
  const alias = name.includes("_") ? property : name;
  if (alias !== name && name in json && alias in json) {
    throw invalidRequest(`duplicate field ${name}, also given as ${alias}`);
  }
  return Reflect.get(json, name) ?? Reflect.get(json, alias) ?? undefined;
}

function listFrom(field: JsonField, json: unknown): readonly unknown[] {
  if (!Array.isArray(json)) throw invalidValue(field, "an array");
  return json.map((item) => valueFrom(field, item)).filter((item) => item !== undefined);
}

/** Undefined for an unknown name of an enumeration value. */
function valueFrom(field: JsonField, json: unknown): unknown {
  const { content, enumNames } = field;
  if (isMessage(content)) return objectFrom(content, json);
  if (content === "bytes") return bytesFrom(field, json);
  if (content === "string") {
    if (typeof json === "string" && json.isWellFormed()) return json;
    throw invalidValue(field, "a string");
  }
  if (content === "bool") {
    if (typeof json === "boolean") return json;
    throw invalidValue(field, "true or false");
  }
  if (content === "safeUint64") return Number(integerFrom(field, json));
  if (enumNames === undefined) return integerFrom(field, json);
  if (typeof json !== "string") return Number(integerFrom(field, json));
  return [...enumNames].find(([, name]) => name === json)?.[0];
}

/** The standard or the URL alphabet, padded or not; line breaks do not count. */
function bytesFrom(field: JsonField, json: unknown): Uint8Array {
  if (typeof json !== "string") throw invalidValue(field, "base64");
  const text = json.replaceAll(/[\r\n]/g, "");
  const isInAlphabet = /^[A-Za-z\d+/]*={0,2}$/.test(text) || /^[\w-]*={0,2}$/.test(text);
  const isWhole = text.endsWith("=") ? text.length % 4 === 0 : text.length % 4 !== 1;
  if (!isInAlphabet || !isWhole) throw invalidValue(field, "base64");
  return Buffer.from(text, "base64");
}

/** A number or a string, in any notation whose value is whole: `10`, `"10"`, `1.0e1`. */
function integerFrom(field: JsonField, json: unknown): bigint {
  assert(integerTypes.has(field.content), "etcd's requests have no other scalar type");
  const text = json instanceof Digits ? json.text : json;
  const integer = typeof text === "string" ? integerFromText(text) : undefined;
  const [min, max] = integerRange(field.content);
  if (integer !== undefined && integer >= min && integer <= max) return integer;
  throw invalidValue(field, `an integer from ${min} to ${max}`);
}

function integerFromText(text: string): bigint | undefined {
  const { whole, fraction = "", exponent = "0" } = numberPattern.exec(text)?.groups ?? {};
  if (whole === undefined) return undefined;
  const digits = BigInt(whole + fraction);
  const shift = Number(exponent) - fraction.length;
  const scale = 10n ** BigInt(Math.abs(shift));
  if (shift >= 0) return digits * scale;
  return digits % scale === 0n ? digits / scale : undefined;
}

function invalidValue({ name }: JsonField, expected: string): GrpcError {
  return invalidRequest(`invalid value for field ${name}: expected ${expected}`);
}

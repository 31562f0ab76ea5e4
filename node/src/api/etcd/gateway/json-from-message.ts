/**
 * Writes a response of ours as protobuf's JSON mapping does, straight from its bytes, so that a
 * long one never exists as objects or as one string. It relies on the encoder: defaults are left
 * out, and the entries of a list follow each other.
 */
import { assert, defined } from "@pyralog/chain/base";
import { Reader, type Message } from "@pyralog/chain/codec";
import { isMessage, type JsonField } from "@pyralog/chain/proto-json";
import { pieceBytes } from "#api/grpc";
import { jsonFieldsOf } from "./json-fields.ts";

interface Level {
  readonly fields: ReadonlyMap<number, JsonField>;
  /** Where the enclosing message ends. */
  readonly outer: number;
  last: JsonField | undefined;
}

/** @yields the text in pieces of about `pieceBytes`. */
export function* jsonFromMessage(
  wire: Message<unknown>,
  bytes: Uint8Array,
): Generator<string, void> {
  const reader = new Reader(bytes, { depthMax: Number.MAX_SAFE_INTEGER });
  const levels: Level[] = [{ fields: jsonFieldsOf(wire), outer: bytes.length, last: undefined }];
  let text = "{";
  for (let level = levels.at(-1); level !== undefined; level = levels.at(-1)) {
    if (text.length >= pieceBytes) {
      yield text;
      text = "";
    }
    if (reader.atEnd) {
      text += level.last?.isList === true ? "]}" : "}";
      reader.leave(level.outer);
      levels.pop();
      continue;
    }
    const field = defined(level.fields.get(reader.tag() >>> 3), "a response has known fields");
    text += textBefore(field, level.last);
    level.last = field;
    if (!isMessage(field.content)) text += scalarText(field, reader);
    else {
      text += "{";
      levels.push({ fields: jsonFieldsOf(field.content), outer: reader.enter(), last: undefined });
    }
  }
  yield text;
}

function textBefore(field: JsonField, last: JsonField | undefined): string {
  if (field === last) return ",";
  const name = field.isList ? `"${field.name}":[` : `"${field.name}":`;
  if (last === undefined) return name;
  return last.isList ? `],${name}` : `,${name}`;
}

function scalarText({ content, enumNames }: JsonField, reader: Reader): string {
  if (content === "bytes") {
    const { buffer, byteOffset, length } = reader.bytes();
    return `"${Buffer.from(buffer, byteOffset, length).toString("base64")}"`;
  }
  if (content === "int64") return `"${reader.int64()}"`;
  if (content === "uint64" || content === "safeUint64") return `"${reader.uint64()}"`;
  if (content === "string") return JSON.stringify(reader.string());
  if (content === "bool") return String(reader.bool());
  if (content === "uint32") return String(reader.uint32());
  assert(content === "int32", "etcd's responses have no other scalar type");
  const number = reader.int32();
  return JSON.stringify(enumNames?.get(number) ?? number);
}

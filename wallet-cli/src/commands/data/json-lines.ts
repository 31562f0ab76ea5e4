/** Records as JSON Lines: `key` and `value`, or `keyBase64` and `valueBase64` for other bytes. */
import { bytesFromText } from "@pyralog/chain/base";
import { usage } from "../command-error.ts";
import { fieldsOf, parseJson, type Fields } from "../json-input.ts";
import {
  assertStorable,
  bytesFromBase64Field,
  lineLengthMax,
  type FileRecord,
  type Pair,
} from "./file-record.ts";
import { bytesJson } from "./records.ts";

const names = ["key", "value", "keyBase64", "valueBase64"];

export function jsonLinesFrom(records: readonly Pair[]): string {
  const objects = records.map(({ key, value }) => ({
    ...bytesJson("key", key),
    ...bytesJson("value", value),
  }));
  return objects.map((object) => `${JSON.stringify(object)}\n`).join("");
}

/**
 * @yields the record of each line that is not blank
 * @throws CommandError `USAGE` naming the line
 */
export async function* readJsonLines(
  texts: AsyncIterable<string>,
  name: string,
): AsyncGenerator<FileRecord> {
  let [line, rest] = [0, ""];
  for await (const piece of withFinalBreak(texts)) {
    // A carriage return at the end may be the first half of a line break.
    const lines = (rest + piece).split(/\r\n|\n|\r(?!$)/);
    rest = lines.pop() ?? "";
    for (const text of lines) {
      line++;
      // Files that were joined have a byte-order mark in the middle, which `trim` removes.
      const json = text.trim();
      if (json !== "") yield { ...pairFrom(json, `${name}, line ${line}`), line };
    }
    if (rest.length > lineLengthMax) {
      throw usage(`${name}, line ${line + 1} is longer than any record; write one record a line`);
    }
  }
}

async function* withFinalBreak(texts: AsyncIterable<string>): AsyncGenerator<string> {
  yield* texts;
  yield "\n";
}

function pairFrom(text: string, place: string): Pair {
  if (text.startsWith("[") || text === "{") {
    throw usage(`${place}: JSON Lines has one whole object on each line, and no array around them`);
  }
  const fields = fieldsOf(parseJson(text, place), { place, names });
  const pair = {
    key: bytesAt(fields, { name: "key", place }),
    value: bytesAt(fields, { name: "value", place }),
  };
  assertStorable(pair, place);
  return pair;
}

/** The text of the field `name`, or the bytes of `nameBase64`. */
export function bytesAt(
  fields: Fields,
  at: { readonly name: string; readonly place: string },
): Uint8Array {
  const { name, place } = at;
  const [field, other] = [name, `${name}Base64`].filter((each) => each in fields);
  if (field === undefined || other !== undefined) {
    throw usage(`${place}: write either ${name} or ${name}Base64`);
  }
  const text = fields[field];
  if (typeof text !== "string") throw usage(`${place}: ${field} must be a text in quotes`);
  if (field !== name) return bytesFromBase64Field(text, `${place}: ${field}`);
  if (text.isWellFormed()) return bytesFromText(text);
  throw usage(`${place}: ${field} has half of a surrogate pair; write bytes as ${name}Base64`);
}

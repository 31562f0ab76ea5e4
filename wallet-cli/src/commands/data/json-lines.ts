/** Records as JSON Lines: `key` and `value`, or `keyBase64` and `valueBase64` for other bytes. */
import { usage } from "@pyralog/sdk/context";
import { bytesAt, bytesJson, recordFromPair, type FileRecord, type Pair } from "@pyralog/sdk/data";
import { fieldsOf, isObject, parseJson } from "@pyralog/sdk/files";
import { assertStorable, latin1FromBase64, latin1FromText, lineLengthMax } from "./file-record.ts";
import { withFinalBreak } from "./input-file.ts";

const names = ["key", "value", "keyBase64", "valueBase64"];

/** Most lines are printable ASCII without escapes, and need no JSON parser. */
const plainLine = /^\{"key": ?"([ !#-[\]-~]*)", ?"value": ?"([ !#-[\]-~]*)"\}$/;

export function jsonLinesFrom(records: readonly Pair[]): string {
  const objects = records.map(({ key, value }) => ({
    ...bytesJson("key", key),
    ...bytesJson("value", value),
  }));
  return objects.map((object) => `${JSON.stringify(object)}\n`).join("");
}

/**
 * @yields the records of the lines that are not blank, several at a time
 * @throws CommandError `USAGE` naming the line
 */
export async function* readJsonLines(
  texts: AsyncIterable<string>,
  name: string,
): AsyncGenerator<readonly FileRecord[]> {
  let [line, rest] = [0, ""];
  for await (const piece of withFinalBreak(texts)) {
    const whole = rest + piece;
    // A carriage return at the end may be the first half of a line break.
    const lines = whole.split(whole.includes("\r") ? /\r\n|\n|\r(?!$)/ : "\n");
    rest = lines.pop() ?? "";
    const records: FileRecord[] = [];
    for (const text of lines) {
      line++;
      // Files that were joined have a byte-order mark in the middle, which `trim` removes.
      const json = text.trim();
      if (json === "") continue;
      const record =
        validRecord(json, line) ?? recordFromPair(pairFrom(json, `${name}, line ${line}`), line);
      assertStorable(record, name);
      records.push(record);
    }
    yield records;
    if (rest.length > lineLengthMax) {
      throw usage(`${name}, line ${line + 1} is longer than any record; write one record a line`);
    }
  }
}

/** The fast path. It returns undefined for a bad line, whose error `pairFrom` then names. */
function validRecord(text: string, line: number): FileRecord | undefined {
  const plain = plainLine.exec(text);
  if (plain !== null) return { key: plain[1] ?? "", value: plain[2] ?? "", line };
  let json: unknown;
  try {
    json = JSON.parse(text);
  } catch (error) {
    if (error instanceof SyntaxError) return undefined;
    throw error;
  }
  // Two names and two texts leave no room for an unknown or a repeated field.
  if (!isObject(json) || stringsIn(text) !== 4) return undefined;
  const key = latin1Of(json["key"], json["keyBase64"]);
  const value = latin1Of(json["value"], json["valueBase64"]);
  return key === undefined || value === undefined ? undefined : { key, value, line };
}

/** The text is valid JSON. */
function stringsIn(text: string): number {
  let quotes = 0;
  for (let at = text.indexOf('"'); at >= 0; at = text.indexOf('"', at + 1)) {
    let before = at - 1;
    while (text[before] === "\\") before--;
    // An even number of backslashes leaves the quote unescaped.
    quotes += (at - before) % 2;
  }
  return quotes / 2;
}

function latin1Of(text: unknown, base64: unknown): string | undefined {
  if (typeof text === "string") return text.isWellFormed() ? latin1FromText(text) : undefined;
  return typeof base64 === "string" ? latin1FromBase64(base64) : undefined;
}

function pairFrom(text: string, place: string): Pair {
  if (text.startsWith("[") || text === "{") {
    throw usage(`${place}: JSON Lines has one whole object on each line, and no array around them`);
  }
  const fields = fieldsOf(parseJson(text, place), { place, names });
  return {
    key: bytesAt(fields, { name: "key", place }),
    value: bytesAt(fields, { name: "value", place }),
  };
}

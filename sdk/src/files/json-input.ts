/** Strict parsing of user-written JSON: no field is ignored, and each error names its location. */
import { statSync } from "node:fs";
import { ChainError } from "@pyralog/chain/base";
import { readTextFile } from "./read-text-file.ts";
import { usage } from "#context";

export type Fields = Readonly<Record<string, unknown>>;

const fileBytesMax = 8 * 1024 * 1024;

/** @throws CommandError `USAGE`, ChainError `TEXT_ENCODING_UNKNOWN` */
export function readInputFile(path: string): string {
  try {
    if (statSync(path).size <= fileBytesMax) return readTextFile(path);
  } catch (error) {
    if (error instanceof ChainError) throw error;
    throw usage(`${path} cannot be read; check its path and its mode`);
  }
  throw usage(`${path} is larger than ${fileBytesMax} bytes; is it the right file?`);
}

/** `place` names the file or the line. @throws CommandError `USAGE` */
export function parseJson(text: string, place: string): unknown {
  let json: unknown;
  try {
    json = JSON.parse(text);
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
    throw usage(`${place} is no JSON: ${error.message}`);
  }
  assertNoRepeats(text, place);
  return json;
}

/** `JSON.parse` silently keeps the last of two fields with one name. The text is valid JSON. */
export function assertNoRepeats(text: string, place: string): void {
  const open: Set<string>[] = [];
  for (let at = 0; at < text.length; at++) {
    if (text[at] === "{") open.push(new Set());
    if (text[at] === "}") open.pop();
    if (text[at] !== '"') continue;
    const start = at;
    at = stringEnd(text, start);
    if (!isColonNext(text, at + 1)) continue;
    const name = String(JSON.parse(text.slice(start, at + 1)));
    if (open.at(-1)?.has(name) === true) {
      throw usage(`${place}: the field "${name.slice(0, 40)}" appears twice; keep one`);
    }
    open.at(-1)?.add(name);
  }
}

function stringEnd(text: string, start: number): number {
  let at = start + 1;
  while (text[at] !== '"') at += text[at] === "\\" ? 2 : 1;
  return at;
}

const colon = /\s*:/y;

function isColonNext(text: string, at: number): boolean {
  colon.lastIndex = at;
  return colon.test(text);
}

/** @throws CommandError `USAGE` unless it is an object with no other fields than `names` */
export function fieldsOf(
  json: unknown,
  { place, names }: { readonly place: string; readonly names: readonly string[] },
): Fields {
  if (!isObject(json)) throw usage(`${place} must be a JSON object with ${names.join(", ")}`);
  const unknown = Object.keys(json).find((name) => !names.includes(name));
  if (unknown === undefined) return json;
  throw usage(`${place}: unknown field "${unknown.slice(0, 40)}"; write ${names.join(", ")}`);
}

export function isObject(json: unknown): json is Fields {
  return typeof json === "object" && json !== null && !Array.isArray(json);
}

/**
 * Infers a column type for each top-level field from all values of a prefix. DuckDB's own inference
 * makes every fraction a DOUBLE, in which 0.1 + 0.2 is not 0.3.
 */
import { sqlLimits } from "../limits.ts";
import { Field } from "./field.ts";
import { JsonSpans, type Span } from "#cluster/columns";
import { hasLoneSurrogate, repairJson } from "./repair-json.ts";

export class FieldTypes {
  /** Whether fields were dropped because there are too many. */
  isIncomplete = false;
  /** The last object, rewritten for DuckDB; undefined if it needs no repair. */
  repaired: string | undefined;
  readonly #fields = new Map<string, Field>();
  /** The fields by position in the last value, since most values repeat the same names. */
  readonly #recent: (Field | undefined)[] = [];
  readonly #json = new JsonSpans();
  readonly #isNamed: (name: string) => boolean;
  #records = 0;

  /** `isNamed` selects the fields that are kept beyond the limit. */
  constructor(isNamed: (name: string) => boolean) {
    this.#isNamed = isNamed;
  }

  /** In the order of their first appearance. */
  get all(): readonly Field[] {
    return [...this.#fields.values()];
  }

  get count(): number {
    return this.#fields.size;
  }

  /** The fields and what was seen of them, as JSON. */
  get summary(): string {
    return JSON.stringify(this.all.map((field) => [field.name, field.summary]));
  }

  /** Has the effect of observing the values that gave the summary. */
  absorb(summary: string): void {
    const fields: readonly [string, readonly number[]][] = JSON.parse(summary);
    for (const [name, seen] of fields) {
      const spelling = Buffer.from(JSON.stringify(name));
      this.#find(spelling, { start: 0, end: spelling.length })?.absorb(seen);
    }
  }

  /** Returns whether the value is a JSON object. Of two fields with one name, the last counts. */
  observe(bytes: Buffer, value: Span): boolean {
    this.repaired = undefined;
    if (!this.#json.scan(bytes, value)) return false;
    const hasPlainNames = this.#findAll(bytes);
    const repairs: string[] | undefined = hasPlainNames && this.#json.isPlain ? undefined : [];
    const { spans, length } = this.#json;
    for (let at = 0; at < length; at += 4) {
      const field = this.#recent[at / 4];
      if (field?.position !== at) continue;
      const span = { start: spans[at + 2] ?? 0, end: spans[at + 3] ?? 0 };
      field.observe(bytes, span);
      repairs?.push(repairField(field, bytes.toString("utf8", span.start, span.end)));
    }
    if (repairs !== undefined) this.repaired = `{${repairs.join()}}`;
    return true;
  }

  /** Fills `#recent`. False if a name is repeated, or has an alias. */
  #findAll(bytes: Buffer): boolean {
    const { spans, length } = this.#json;
    const record = this.#records++;
    let isPlain = true;
    for (let at = 0; at < length; at += 4) {
      const name = { start: spans[at] ?? 0, end: spans[at + 1] ?? 0 };
      let field = this.#recent[at / 4];
      if (field?.isSpelled(bytes, name) !== true) field = this.#find(bytes, name);
      this.#recent[at / 4] = field;
      if (field === undefined) continue;
      isPlain &&= field.record !== record && field.alias === field.name;
      field.record = record;
      field.position = at;
    }
    return isPlain;
  }

  #find(bytes: Buffer, { start, end }: Span): Field | undefined {
    const name = String(JSON.parse(bytes.toString("utf8", start, end)));
    const known = this.#fields.get(name);
    if (known !== undefined) return known;
    const isNamed = this.#isNamed(name);
    if (this.#fields.size >= sqlLimits.fieldsMax && !isNamed) {
      this.isIncomplete = true;
      return undefined;
    }
    const spelling = Uint8Array.from(bytes.subarray(start, end));
    const field = new Field(name, { spelling, isNamed });
    this.#fields.set(name, field);
    return field;
  }
}

function repairField(field: Field, value: string): string {
  field.hasLoneSurrogate ||= hasLoneSurrogate(value);
  return `${JSON.stringify(field.alias)}:${repairJson(value)}`;
}

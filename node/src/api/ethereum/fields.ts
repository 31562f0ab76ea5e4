/** The fields of an object in a request. Errors name the field, and unknown fields are refused. */
import { record, within, type Reader } from "./arguments.ts";
import { invalid } from "./ethereum-error.ts";

export class Fields<Name extends string> {
  readonly #given: Readonly<Record<string, unknown>>;

  /** Null counts as left out. @throws EthereumError `PARAMS_INVALID` */
  constructor(given: unknown, known: readonly Name[]) {
    this.#given = record(given);
    const names: readonly string[] = known;
    for (const [name, value] of Object.entries(this.#given)) {
      if (value === null || names.includes(name)) continue;
      throw invalid(`unknown field "${name.slice(0, 40)}"; the fields are ${known.join(", ")}`);
    }
  }

  optional<Value>(name: Name, read: Reader<Value>): Value | undefined {
    const given = this.#given[name];
    return given === undefined || given === null ? undefined : within(name, () => read(given));
  }

  take<Value>(name: Name, read: Reader<Value>): Value {
    const value = this.optional(name, read);
    if (value === undefined) throw invalid(`missing field "${name}"`);
    return value;
  }

  /** A field that has several names, of which one may be used. */
  oneOf<Value>(names: readonly Name[], read: Reader<Value>): Value | undefined {
    const used = names.filter((name) => (this.#given[name] ?? null) !== null);
    const [name] = used;
    if (name === undefined) return undefined;
    if (used.every((other) => this.#given[other] === this.#given[name])) {
      return this.optional(name, read);
    }
    throw invalid(`${used.map((one) => `"${one}"`).join(" and ")} are set and not equal`);
  }
}

export function listOf<Value>(read: Reader<Value>): Reader<Value[]> {
  return (given) => {
    if (!Array.isArray(given)) throw invalid("it must be a list");
    const list: readonly unknown[] = given;
    return list.map((item, index) => within(`item ${index}`, () => read(item)));
  };
}

/** An object whose keys are values too. Two spellings of one key are refused. */
export function mapOf<Key, Value>(
  readKey: Reader<Key>,
  readValue: Reader<Value>,
): Reader<(readonly [Key, Value])[]> {
  return (given) => {
    const seen = new Set<string>();
    return Object.entries(record(given)).map(([text, value]) =>
      within(text.slice(0, 66), () => {
        const key = readKey(text);
        if (seen.has(String(key))) throw invalid("it is given twice");
        seen.add(String(key));
        return [key, readValue(value)] as const;
      }),
    );
  };
}

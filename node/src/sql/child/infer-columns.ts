/** Proposes a table's columns: for each field, the narrowest type that all its values fit. */
import { isUtf8 } from "node:buffer";
import { defined, latin1FromBytes } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { JsonSpans, parseColumnType, tableLimits, valueFromJson } from "#cluster/columns";
import { rangeOfPrefix } from "#cluster/replicas";
import { ownColumns } from "#cluster/tables";
import { sqlLimits } from "../limits.ts";
import { RecordCursor } from "../record-cursor.ts";
import { invalidQuery } from "../sql-error.ts";
import { quoted } from "./column-names.ts";
import { NumberType } from "./number-type.ts";
import { textOfCell } from "./reading/page-table.ts";
import type { Store } from "./reading/store.ts";
import { folded } from "./syntax-tree.ts";

/** Of the types that fit all strings of a field, the first is proposed. */
const stringTypes = ["uuid", "date", "timestamp", "timestamptz", "text"].map((name) =>
  defined(parseColumnType(name), "the type exists"),
);
/** A `timestamp` would ignore the zone. */
const zoned = /(?:[Zz]|UTC|:\d\d(?:\.\d+)? ?[+-][\d:]+)"$/;
const amountDigits = 18;

class Candidate {
  /** The records in which it is not null. */
  count = 0;
  readonly #kinds = new Set<"string" | "number" | "boolean" | "json">();
  readonly #numbers = new NumberType();
  #stringTypes = stringTypes;

  observe(json: string): void {
    if (json === "null") return;
    this.count++;
    if (json.startsWith('"')) {
      this.#kinds.add("string");
      this.#stringTypes = this.#stringTypes.filter(
        (type) =>
          valueFromJson(type, json).kind === "ok" &&
          !(type.kind === "timestamp" && zoned.test(json)),
      );
    } else if (/^[-\dNI]/.test(json)) {
      this.#kinds.add("number");
      this.#numbers.observe(Buffer.from(json), { start: 0, end: json.length });
    } else this.#kinds.add(/^[tf]/.test(json) ? "boolean" : "json");
  }

  get type(): string {
    const [kind = "string", ...others] = this.#kinds;
    if (others.length > 0) return "json";
    if (kind === "number") return this.#numberType;
    if (kind !== "string") return kind;
    return this.count === 0 ? "text" : (this.#stringTypes[0]?.name ?? "json");
  }

  /** Leaves room for larger numbers than those seen. `json` keeps what no other type holds. */
  get #numberType(): string {
    const inferred = this.#numbers.name(false);
    const [whole = 0, scale = 0] = this.#numbers.summary;
    if (inferred === "BIGINT") return "bigint";
    if (inferred === "DOUBLE") return this.#numbers.isRoundedAsDouble ? "json" : "double";
    if (inferred !== "HUGEINT" && !inferred.startsWith("DECIMAL")) return "json";
    const isShort = whole + scale <= amountDigits - 3;
    return `decimal(${isShort ? amountDigits : tableLimits.decimalDigitsMax},${scale})`;
  }
}

class Inference {
  records = 0;
  readonly unreadable = { count: 0, firstKey: "" };
  readonly candidates = new Map<string, Candidate>();
  readonly #json = new JsonSpans();

  take(page: Uint8Array): void {
    const cursor = new RecordCursor(page);
    const { bytes, value } = cursor;
    while (cursor.next()) {
      this.records++;
      const isText = isUtf8(bytes.subarray(value.start, value.end));
      if (isText && this.#json.scan(bytes, value)) this.#observe(bytes);
      else if (this.unreadable.count++ === 0) this.unreadable.firstKey = textOfCell(cursor.name);
    }
  }

  #observe(bytes: Buffer): void {
    const { spans, length } = this.#json;
    const fields = new Map<string, string>();
    for (let at = 0; at < length; at += 4) {
      const name = String(JSON.parse(bytes.toString("utf8", spans[at], spans[at + 1])));
      fields.set(name, bytes.toString("utf8", spans[at + 2], spans[at + 3]));
    }
    for (const [name, json] of fields) {
      if (!this.candidates.has(name)) this.candidates.set(name, new Candidate());
      this.candidates.get(name)?.observe(json);
    }
    if (this.candidates.size <= tableLimits.columnsMax) return;
    const many = `the records have more than ${tableLimits.columnsMax} fields`;
    throw invalidQuery("limit", `${many}; name the columns that you need`);
  }
}

/** An encoded InferColumnsResponse. @throws SqlError, and what the store throws */
export async function inferColumns(prefix: string, store: Store): Promise<Uint8Array> {
  const bytes = Buffer.from(prefix);
  const inference = new Inference();
  await store({ kind: "open", prefixes: [bytes] });
  const ranges = [rangeOfPrefix(latin1FromBytes(bytes))];
  await store({ kind: "scan", prefix: 0, ranges }, (page) => inference.take(page));
  const { records, unreadable, candidates } = inference;
  const [columns, warnings]: [etcd.TableColumn[], string[]] = [[], []];
  if (unreadable.count > 0) {
    const first = `the first is ${quoted(unreadable.firstKey)}`;
    warnings.push(`${unreadable.count} of ${records} values are not JSON objects; ${first}`);
  }
  const taken = new Set(ownColumns);
  for (const [name, { type, count }] of candidates) {
    const fault = taken.has(folded(name)) ? "another column has its name" : faultOfName(name);
    taken.add(folded(name));
    if (fault !== undefined) warnings.push(`the field ${quoted(name)} is left out: ${fault}`);
    else columns.push({ name, type, isNotNull: count === records - unreadable.count });
  }
  const more = warnings.splice(sqlLimits.warningsMax).length;
  if (more > 0) warnings.push(`there are ${more} more warnings`);
  return etcd.inferColumnsResponseWire.encode({ columns, records: BigInt(records), warnings });
}

function faultOfName(name: string): string | undefined {
  const bytes = Buffer.from(name);
  const isSized = bytes.length > 0 && bytes.length <= tableLimits.nameBytesMax;
  const isValid = isSized && name.isWellFormed() && bytes.every((byte) => byte >= 0x20);
  return isValid ? undefined : "its name is empty, too long, or has a control character";
}

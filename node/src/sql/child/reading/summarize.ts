/** Brings the node's summary of a prefix up to date, by reading the parts that have changed. */
import { isUtf8 } from "node:buffer";
import { sqlLimits } from "../../limits.ts";
import type { Summary, SummaryPart } from "../../messages.ts";
import { RecordCursor } from "../../record-cursor.ts";
import { FieldTypes } from "../field-types.ts";
import { textOfCell } from "./page-table.ts";
import type { Reading } from "./read-records.ts";

type Place = Pick<Reading, "store" | "prefix" | "range">;

interface Summarized {
  /** Undefined if there are so many fields that the columns depend on the query. */
  readonly whole: Summary | undefined;
  /** How many records were read for it. */
  readonly records: number;
}

export async function summarize({ store, prefix, range }: Place): Promise<Summarized> {
  const recalled = await store({ kind: "recall", prefix });
  if (recalled.whole !== undefined) return { whole: usable(recalled.whole), records: 0 };
  const known = recalled.parts ?? [{ from: range.from, summary: undefined }];
  const parts: SummaryPart[] = [];
  let records = 0;
  for (const [at, part] of known.entries()) {
    if (part.summary !== undefined) {
      parts.push(part);
      continue;
    }
    // Neighbours are read together, so that small parts merge.
    if (at > 0 && known[at - 1]?.summary === undefined) continue;
    const next = known.find((one, position) => position > at && one.summary !== undefined);
    const writer = new PartWriter(part.from, parts);
    const ranges = [{ from: part.from, to: next?.from ?? range.to }];
    await store({ kind: "scan", prefix, ranges }, (page) => writer.take(page));
    records += writer.finish();
  }
  const whole = sum(parts.flatMap(({ summary }) => summary ?? []));
  await store({ kind: "remember", prefix, whole, parts });
  return { whole: usable(whole), records };
}

/** Stands for the fields of a part or a prefix that has more than the limit. */
const tooMany = "many";

function usable(summary: Summary): Summary | undefined {
  return summary.fields === tooMany ? undefined : summary;
}

function sum(summaries: readonly Summary[]): Summary {
  const distinct = new Set(summaries.map(({ fields }) => fields).filter((one) => one !== ""));
  const types = new FieldTypes(() => true);
  for (const fields of distinct) {
    if (fields === tooMany || types.count > sqlLimits.fieldsMax) break;
    types.absorb(fields);
  }
  return {
    fields: distinct.size === 0 ? "" : distinct.has(tooMany) ? tooMany : fieldsOf(types),
    unreadableCount: summaries.reduce((total, one) => total + one.unreadableCount, 0),
    unreadableKey: summaries.find((one) => one.unreadableCount > 0)?.unreadableKey ?? "",
  };
}

function fieldsOf(types: FieldTypes): string {
  return types.count > sqlLimits.fieldsMax ? tooMany : types.summary;
}

/** Cuts the records that it is given into parts. */
class PartWriter {
  readonly #parts: SummaryPart[];
  #from: string;
  #types = new FieldTypes(() => true);
  #unreadable = { unreadableCount: 0, unreadableKey: "" };
  #records = 0;

  constructor(from: string, parts: SummaryPart[]) {
    this.#from = from;
    this.#parts = parts;
  }

  take(page: Uint8Array): void {
    const cursor = new RecordCursor(page);
    const { bytes, value } = cursor;
    while (cursor.next()) {
      if (this.#records > 0 && this.#records % sqlLimits.summaryRecords === 0) {
        this.#end();
        this.#from = cursor.name;
      }
      this.#records++;
      if (this.#types.count > sqlLimits.fieldsMax) continue;
      const isText = isUtf8(bytes.subarray(value.start, value.end));
      if (isText && this.#types.observe(bytes, value)) continue;
      this.#unreadable.unreadableCount++;
      this.#unreadable.unreadableKey ||= textOfCell(cursor.name);
    }
  }

  /** Returns the number of records. Without any, the part before takes over the keys. */
  finish(): number {
    if (this.#records > 0 || this.#parts.length === 0) this.#end();
    return this.#records;
  }

  #end(): void {
    const fields = this.#records === 0 ? "" : fieldsOf(this.#types);
    this.#parts.push({ from: this.#from, summary: { fields, ...this.#unreadable } });
    this.#types = new FieldTypes(() => true);
    this.#unreadable = { unreadableCount: 0, unreadableKey: "" };
  }
}

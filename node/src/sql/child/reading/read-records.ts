/** Carries out a plan. The records come in key order, as in a scan, and each only once. */
import { isInside, type KeyRange } from "#cluster/mvcc";
import { RecordCursor } from "../../record-cursor.ts";
import { bytesOfText, clipped, everything, keysOfText, order } from "../../key-ranges.ts";
import type { ReadPlan } from "../narrowing/read-plan.ts";
import { textOfCell } from "./page-table.ts";
import type { Store } from "./store.ts";

export interface Reading {
  readonly store: Store;
  /** The prefix's position, and its keys. */
  readonly prefix: number;
  readonly range: KeyRange;
  readonly table: string;
  readonly onPage: (page: Uint8Array) => void;
}

const pageRecordsMax = 2000;
const pageBytes = 192 * 1024;
const shownRangesMax = 3;

/** Returns how it read, for EXPLAIN. */
export async function readRecords(plan: ReadPlan, reading: Reading): Promise<string> {
  const { store, prefix, onPage } = reading;
  const ranges = clipped(plan.ranges, reading.range);
  if (ranges.length === 0) return "nothing";
  const keys = coversAll(ranges, reading.range) ? "scan" : `keys ${textFromRanges(ranges)}`;
  if (plan.limit !== undefined) {
    await readFirst(plan.limit, { ...reading, ranges });
    return `${keys}, limit ${plan.limit.rows}`;
  }
  const obstacle = plan.indexed && (await readIndexed(plan.indexed, reading));
  if (plan.indexed !== undefined && obstacle === undefined) {
    const columns = new Set(plan.indexed.lookups.map(({ column }) => `index on ${column}`));
    return [...columns, ...(plan.indexed.ranges.length > 0 ? ["keys"] : [])].join(", ");
  }
  await store({ kind: "scan", prefix, ranges }, onPage);
  return obstacle === undefined ? keys : `${keys}, because ${obstacle}`;
}

export function isWhole(plan: ReadPlan, range: KeyRange): boolean {
  return !plan.limit && !plan.indexed && coversAll(clipped(plan.ranges, range), range);
}

function coversAll([first]: readonly KeyRange[], range: KeyRange): boolean {
  return first?.from === range.from && first.to === range.to;
}

async function readFirst(
  { rows, texts, isOrdered }: NonNullable<ReadPlan["limit"]>,
  reading: Reading & { readonly ranges: readonly KeyRange[] },
): Promise<void> {
  const { store, prefix, onPage } = reading;
  let [left, misses, from, greatest] = [rows, 0, "", ""];
  const unread = (ranges: readonly KeyRange[]): readonly KeyRange[] =>
    clipped(clipped(ranges, reading.range), { from, to: everything.to });
  const take = (page: Uint8Array): void => {
    for (const cursor = new RecordCursor(page); cursor.next();) {
      const text = bytesOfText(textOfCell(cursor.name));
      from = `${cursor.name}\0`;
      if (left === 0 || !texts.some((one) => isInside(one, text))) {
        misses++;
        continue;
      }
      left--;
      if (text > greatest) greatest = text;
    }
    onPage(page);
  };
  for (let isDone = left === 0; !isDone;) {
    const before = from;
    // Where the keys that were read do not pass, the pages grow.
    const firstRecords = Math.min(pageRecordsMax, left + misses);
    await store({ kind: "scan", prefix, ranges: unread(reading.ranges), firstRecords }, take);
    isDone = left === 0 || from === before;
  }
  if (!isOrdered || left > 0) return;
  // A later key that is not UTF-8 may be earlier as text.
  const ranges = unread(clipped(texts, { from: "", to: greatest }).flatMap(keysOfText));
  if (ranges.length > 0) await store({ kind: "scan", prefix, ranges }, onPage);
}

/** Returns the obstacle, if there is one, and has then passed on no record. */
async function readIndexed(
  { lookups, ranges }: NonNullable<ReadPlan["indexed"]>,
  { store, prefix, table, onPage }: Reading,
): Promise<string | undefined> {
  const found = new Map<string, Uint8Array>();
  const collect = (page: Uint8Array): void => {
    for (const cursor = new RecordCursor(page); cursor.next();) {
      found.set(cursor.name, page.subarray(cursor.record.start, cursor.record.end));
    }
  };
  const { obstacle } = await store({ kind: "lookup", prefix, table, lookups }, collect);
  if (obstacle !== undefined) return obstacle;
  const sorted = [...found].toSorted(([one], [other]) => order(one, other));
  const pending: Uint8Array[] = [];
  let [next, bytes] = [0, 0];
  const add = (record: Uint8Array): void => {
    pending.push(record);
    bytes += record.length;
    if (bytes < pageBytes) return;
    onPage(Buffer.concat(pending.splice(0)));
    bytes = 0;
  };
  const addFoundBefore = (key: string): void => {
    for (let entry = sorted[next]; entry && entry[0] < key; entry = sorted[++next]) add(entry[1]);
  };
  const merge = (page: Uint8Array): void => {
    for (const cursor = new RecordCursor(page); cursor.next();) {
      addFoundBefore(cursor.name);
      if (!found.has(cursor.name)) add(page.subarray(cursor.record.start, cursor.record.end));
    }
  };
  if (ranges.length > 0) await store({ kind: "scan", prefix, ranges }, merge);
  addFoundBefore(everything.to);
  onPage(Buffer.concat(pending));
  return undefined;
}

function shown(key: string): string {
  return JSON.stringify(textOfCell(key));
}

function textFromRanges(ranges: readonly KeyRange[]): string {
  const texts = ranges.slice(0, shownRangesMax).map(({ from, to }) => {
    if (to === `${from}\0`) return shown(from);
    return `[${shown(from)}, ${to === everything.to ? "end" : shown(to)})`;
  });
  const more = ranges.length - texts.length;
  return texts.join(", ") + (more > 0 ? ` and ${more} more` : "");
}

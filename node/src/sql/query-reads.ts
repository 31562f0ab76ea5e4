/** Answers the calls of one query's process, from what its caller may read. */
import { setImmediate } from "node:timers/promises";
import { concatBytes, defined, latin1FromBytes } from "@pyralog/chain/base";
import type { etcd } from "@pyralog/chain/codec";
import type { KeyRange } from "#cluster/mvcc";
import { sqlLimits } from "./limits.ts";
import type { Call, Lookup, Reply } from "./messages.ts";
import { RecordCursor } from "./record-cursor.ts";
import type { Mark, Summaries } from "./summaries.ts";

export interface Source {
  /** Throws if the caller may not read a table with one of the names, which are in lower case. */
  tables(asked: Omit<Extract<Call, { kind: "tables" }>, "kind">): Promise<readonly etcd.Table[]>;
  /** Throws if the caller may not read one of the prefixes. */
  open(prefixes: readonly Uint8Array[]): Promise<Snapshot>;
}

export interface Selection {
  /** Sorted and disjoint. More keys of the prefix may be read. */
  readonly ranges: readonly KeyRange[];
  /** Per page. */
  readonly recordsMax?: number | undefined;
}

/** The records of a query's prefixes, at one revision for each shard. `prefix` is a position. */
export interface Snapshot {
  readonly revisions: readonly etcd.ShardRevision[];
  /** Encoded RangeResponses in key order. One without records has no bytes. */
  pages(prefix: number, selection?: Selection): AsyncIterable<Uint8Array>;
  /** Pages in any order, with at least the lookup's records; undefined if the index is unusable. */
  lookup(
    prefix: number,
    lookup: Lookup & { readonly table: etcd.Table },
  ): AsyncIterable<Uint8Array | undefined>;
  markOf(prefix: number): Mark;
  /** Ranges with at least the keys that differ between the mark's snapshot and this one. */
  changedSince(prefix: number, mark: Mark): AsyncIterable<KeyRange>;
  /** From now on, a compaction past the revision fails the reads instead of waiting for them. */
  allowCompaction(): void;
  close(): void;
}

interface Parts {
  readonly source: Source;
  readonly summaries: Summaries;
  /** The process sorts what indexes find, so it holds those records whole. */
  readonly indexBytesMax: number;
  readonly send: (page: Uint8Array) => Promise<void>;
}

/** Smaller pages are joined, since each message has a fixed cost. */
const messageBytes = 16 * 1024;
/** How long pages are made before the node's other work gets a turn. */
const turnMs = 1;

export class QueryReads {
  hasBegun = false;
  revisions: readonly etcd.ShardRevision[] = [];
  readonly #parts: Parts;
  #prefixes: readonly string[] = [];
  #tables: readonly etcd.Table[] = [];
  #snapshot: Snapshot | undefined;
  #isClosed = false;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  async answer(call: Call): Promise<Reply> {
    const { source, summaries } = this.#parts;
    this.hasBegun = true;
    switch (call.kind) {
      case "tables":
        this.#tables = await source.tables(call);
        return { tables: this.#tables };
      case "open":
        return this.#open(call.prefixes);
      case "scan":
        return this.#scan(call);
      case "lookup":
        return this.#lookup(call);
      case "recall":
        return summaries.recall(this.#nameOf(call), {
          mark: this.#opened.markOf(call.prefix),
          changedSince: (mark) => this.#opened.changedSince(call.prefix, mark),
        });
      case "remember": {
        const { whole, parts, prefix } = call;
        summaries.remember(this.#nameOf(call), { whole, parts, mark: this.#opened.markOf(prefix) });
        return {};
      }
      case "close":
        this.close();
        return {};
    }
  }

  close(): void {
    this.#isClosed = true;
    this.#snapshot?.close();
  }

  get #opened(): Snapshot {
    return defined(this.#snapshot, "the prefixes are opened first");
  }

  #nameOf({ prefix }: { readonly prefix: number }): string {
    return defined(this.#prefixes[prefix], "the prefix was opened");
  }

  async #open(prefixes: readonly Uint8Array[]): Promise<Reply> {
    this.#snapshot = await this.#parts.source.open(prefixes);
    this.#prefixes = prefixes.map((prefix) => latin1FromBytes(prefix));
    this.revisions = this.#snapshot.revisions;
    // The snapshot may open only after the deadline.
    if (this.#isClosed) this.close();
    return {};
  }

  async #scan({ prefix, ranges, firstRecords }: Extract<Call, { kind: "scan" }>): Promise<Reply> {
    const pages = this.#opened.pages(prefix, { ranges, recordsMax: firstRecords });
    await this.#stream(pages, (page) => firstRecords !== undefined && page.length > 0);
    return {};
  }

  async #lookup(call: Extract<Call, { kind: "lookup" }>): Promise<Reply> {
    const { prefix, lookups } = call;
    const found = this.#tables.find(({ name }) => name === call.table);
    const table = defined(found, "the table was given");
    const snapshot = this.#opened;
    let [records, bytes] = [0, 0];
    let reply: Reply = {};
    async function* pages(): AsyncGenerator<Uint8Array> {
      for (const lookup of lookups) {
        for await (const page of snapshot.lookup(prefix, { ...lookup, table })) {
          if (page === undefined) {
            reply = { obstacle: `the index on ${lookup.column} is not ready at this revision` };
            return;
          }
          yield page;
        }
      }
    }
    await this.#stream(pages(), (page) => {
      for (const cursor = new RecordCursor(page); cursor.next();) records++;
      bytes += page.length;
      const isLarge = records > sqlLimits.indexRecordsMax || bytes > this.#parts.indexBytesMax;
      if (isLarge) reply = { obstacle: "the index finds too many records" };
      return isLarge;
    });
    return reply;
  }

  async #stream(
    pages: AsyncIterable<Uint8Array>,
    isLast: (page: Uint8Array) => boolean,
  ): Promise<void> {
    const pending: Uint8Array[] = [];
    let [bytes, turnStartMs] = [0, performance.now()];
    const flush = async (): Promise<void> => {
      const [first, ...others] = pending.splice(0);
      bytes = 0;
      if (first === undefined) return;
      await this.#parts.send(others.length === 0 ? first : concatBytes([first, ...others]));
    };
    for await (const page of pages) {
      if (this.#isClosed) return;
      if (page.length > 0) pending.push(page);
      bytes += page.length;
      if (isLast(page)) break;
      if (bytes >= messageBytes) await flush();
      if (performance.now() - turnStartMs < turnMs) continue;
      await setImmediate();
      turnStartMs = performance.now();
    }
    await flush();
  }
}

/** One prefix's log: makes its entries, and does its long work in batches. */
import {
  bytesFromLatin1,
  concatBytes,
  defined,
  emptyBytes,
  latin1FromBytes,
  type Work,
} from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { sha256 } from "@pyralog/chain/crypto";
import { historyLogId, historySaltBytes } from "@pyralog/chain/history";
import { authorOf, type Author, type KeyRange, type Row, type Versions } from "#cluster/mvcc";
import { rangeOfPrefix } from "#cluster/replicas";
import { historyLimits } from "./limits.ts";
import type { LogTable } from "./log-table.ts";
import type { LogState, SavedLog } from "./messages.ts";
import { StoredLog } from "./stored-log.ts";
import { indexName, namesOfKey } from "./table-names.ts";

export interface LogContext {
  readonly table: LogTable;
  readonly versions: Versions;
  /** Of the Raft entry that is being applied. A proposer that knew of no log has set neither. */
  stamp: Pick<etcd.InternalRaftRequest, "proposedAtMs" | "entropy">;
}

interface Change {
  readonly kind: "enable" | "existing" | "put" | "delete" | "erase";
  readonly key: string;
  readonly revision: number;
  readonly value: Uint8Array;
  readonly author: Author;
}

const { pageEntriesMax, pageBytesMax } = historyLimits;
const byCluster = authorOf("cluster");

export class Log {
  readonly id: Uint8Array;
  readonly prefix: string;
  readonly range: KeyRange;
  readonly stored: StoredLog;
  state: { -readonly [Name in keyof LogState]: LogState[Name] };
  isArriving: boolean;
  revertedTo: number;
  readonly #context: LogContext;

  constructor(context: LogContext, saved: SavedLog) {
    this.#context = context;
    this.id = defined(historyLogId(saved.state), "a log has a nonce");
    this.prefix = latin1FromBytes(saved.state.prefix);
    this.range = rangeOfPrefix(this.prefix);
    this.stored = new StoredLog(context.table, saved);
    this.state = { ...saved.state };
    this.isArriving = saved.isArriving;
    this.revertedTo = saved.revertedTo;
  }

  get saved(): SavedLog {
    const { state, isArriving, revertedTo } = this;
    const { home, size, bytes, tree } = this.stored;
    return { state, home, size, peaks: tree.peaks, bytes, isArriving, revertedTo };
  }

  get described(): etcd.HistoryLog {
    const { prefix, nonce, importing, erasures } = this.state;
    const { size, bytes, tree } = this.stored;
    const isImporting = importing !== undefined || this.revertedTo > 0;
    const state = isImporting ? "importing" : erasures.length > 0 ? "erasing" : "ready";
    return { id: this.id, prefix, nonce, size, root: tree.root, state, bytes, shard: "" };
  }

  /** Returns the entry's index. */
  append({ kind, key, revision, value, author }: Change): number {
    const { stamp, versions } = this.#context;
    const { state, stored } = this;
    const drawn = sha256(concatBytes([state.secret, stamp.entropy]));
    state.secret = drawn.slice(historySaltBytes);
    if (stamp.proposedAtMs > 0) state.timeMs = stamp.proposedAtMs;
    const opening = concatBytes([drawn.slice(0, historySaltBytes), value]);
    const leaf = etcd.historyEntryWire.encode({
      kind,
      key: bytesFromLatin1(key),
      revision,
      timeMs: state.timeMs,
      origin: author.origin,
      source: author.source,
      user: author.user,
      commitment: sha256(opening),
    });
    const reach = Math.max(revision, versions.revision);
    stored.append({ leaf, opening, isLarge: false, reach }, { key, revision });
    return stored.size - 1;
  }

  /** Logs the version that a write replaces, if the import has not reached its key. */
  keepReplaced(key: string, written: Pick<Row, "main" | "sub">): void {
    const { importing } = this.state;
    if (importing === undefined || key < importing.key) return;
    const row = this.#context.versions.history(key)?.rowBefore(written);
    if (row !== undefined) this.#import(key, row);
  }

  /** @yields between batches of keys, when a compaction may remove deleted ones */
  *importMore(): Work<void> {
    const from = this.state.importing?.key;
    if (from === undefined) return;
    let [count, size] = [0, 0];
    for (const batch of this.#context.versions.batches({ from, to: this.range.to })) {
      for (const { key, newest } of batch) {
        // Members differ in the deleted keys that they still have, so those do not count.
        if (newest === undefined || newest.isDeletion) continue;
        if (count++ >= pageEntriesMax || size >= pageBytesMax) {
          this.state.importing = { key };
          return;
        }
        this.#import(key, newest.row);
        size += newest.bytes;
      }
      yield;
    }
    this.state.importing = undefined;
  }

  /** Logs the erasure, and leaves its work to `eraseMore`. Returns the entry's index. */
  erase({ key, revision, author }: Pick<Change, "key" | "revision" | "author">): number {
    const index = this.append({ kind: "erase", key, revision, value: emptyBytes, author });
    const from = `${indexName(this.stored.home, { key, revision, index })}\0`;
    this.state.erasures = [...this.state.erasures, { key, from }];
    return index;
  }

  /** Goes back through the key's entries, as far as an earlier erasure. */
  eraseMore(): void {
    const { stored, state } = this;
    const [first, ...others] = state.erasures;
    if (first === undefined) return;
    const { key, from } = first;
    let [count, size] = [0, 0];
    for (const { name, index } of stored.indexed({ ...namesOfKey(stored.home, { key }), from })) {
      if (index === 0) continue;
      if (stored.entryAt(index).kind === "erase") break;
      if (count++ >= pageEntriesMax || size >= 4 * pageBytesMax) {
        state.erasures = [{ key, from: name }, ...others];
        return;
      }
      size += stored.erase(index);
    }
    state.erasures = others;
  }

  /**
   * A snapshot of all shards has their records at one revision, and their logs a moment later. The
   * later entries may be anchored, so they stay, and what the restore has undone is logged.
   */
  logReverted(): void {
    const { stored, revertedTo } = this;
    const { versions } = this.#context;
    const keys = new Set<string>();
    const { reach } = stored.storedAt(stored.size - 1);
    for (let index = stored.size - 1; index >= 0; index--) {
      if (stored.storedAt(index).reach <= revertedTo) break;
      const { key, kind, revision } = stored.entryAt(index);
      if (kind === "enable") this.state.importing = { key: this.prefix };
      else if (revision > revertedTo) keys.add(latin1FromBytes(key));
    }
    if (reach > versions.revision) versions.skipTo(reach);
    for (const key of keys) {
      const row = versions.history(key)?.rowBefore(versions.committed);
      const value = row === undefined ? emptyBytes : this.#valueOf(row);
      const kind = row === undefined ? "delete" : "put";
      this.append({ kind, key, revision: versions.revision, value, author: authorOf("restore") });
    }
    this.revertedTo = 0;
  }

  has(key: string): boolean {
    const { stored } = this;
    for (const { index } of stored.indexed(namesOfKey(stored.home, { key }))) {
      // The first entry has the prefix for its key.
      if (index > 0) return true;
    }
    return false;
  }

  #import(key: string, row: Row): void {
    if (this.has(key)) return;
    const value = this.#valueOf(row);
    this.append({ kind: "existing", key, revision: row.main, value, author: byCluster });
  }

  #valueOf(row: Row): Uint8Array {
    return etcd.keyValueWire.decode(this.#context.versions.encoded(row)).value;
  }
}

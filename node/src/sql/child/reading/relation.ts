import type { etcd } from "@pyralog/chain/codec";
import type { IndexedColumn } from "../narrowing/bounds.ts";

/** A named table or `records()`, while a query's records are loaded into it. */
export interface Relation {
  /** As a query writes it. */
  readonly name: string;
  readonly prefix: Uint8Array;
  /** By folded name. */
  readonly indexes: ReadonlyMap<string, IndexedColumn>;
  /** Those that are known before any record is read. */
  readonly columns: readonly etcd.TableColumn[];
  /** How many were appended. */
  readonly records: number;
  /** For EXPLAIN. */
  readonly parsedFields: string;
  readonly unreadable: readonly etcd.SqlUnreadable[];
  create(): Promise<void>;
  append(page: Uint8Array): void;
  /** Call after the last page, and after a failure. */
  close(): void;
  /** Makes the view that the query reads, and returns its warnings. @throws SqlError */
  finish(prefersDouble: boolean): Promise<readonly string[]>;
}

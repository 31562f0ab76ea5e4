/** What the node and a query's process say to each other. The process asks for what it reads. */
import type { etcd } from "@pyralog/chain/codec";
import type { KeyRange } from "#cluster/mvcc";
import type { SqlErrorKind } from "./sql-error.ts";

export interface Parameter {
  /** What DuckDB casts to the type; a JSON array for a list. */
  readonly text: string | null;
  /** Such as `BIGINT` or `VARCHAR[]`. Without one, it is read like a literal in quotes. */
  readonly type?: string | undefined;
}

export interface QueryOrder {
  readonly kind: "query";
  /** `exact` also keeps the sign of a zero. For `infer`, the query is a prefix. */
  readonly mode: "run" | "exact" | "describe" | "infer";
  readonly query: string;
  readonly parameters: readonly Parameter[];
  /** Two users never share a DuckDB instance. */
  readonly user: string;
  readonly memoryBytesMax: number;
  readonly resultBytesMax: number;
}

/** The records in `range` whose column has a sort key in `bounds`. */
export interface Lookup {
  readonly column: string;
  readonly bounds: KeyRange;
  readonly range: KeyRange;
}

/** What `records()` infers from the records between two keys. */
export interface Summary {
  /** The fields and what was seen of them, as JSON; empty if there are no records. */
  readonly fields: string;
  readonly unreadableCount: number;
  readonly unreadableKey: string;
}

/** It ends where the next one begins. Without a summary, its records must be read again. */
export interface SummaryPart {
  readonly from: string;
  readonly summary: Summary | undefined;
}

/** `prefix` is a position in the list that `open` gave. */
export type Call =
  /** With `wantsAll`, or if a name is unknown, the reply has all tables that the user may read. */
  | { readonly kind: "tables"; readonly names: readonly string[]; readonly wantsAll: boolean }
  | { readonly kind: "open"; readonly prefixes: readonly Uint8Array[] }
  /** With `firstRecords`, only one page comes, of at most that many. */
  | {
      readonly kind: "scan";
      readonly prefix: number;
      readonly ranges: readonly KeyRange[];
      readonly firstRecords?: number;
    }
  /** Records come in any order, and may repeat. */
  | {
      readonly kind: "lookup";
      readonly prefix: number;
      readonly table: string;
      readonly lookups: readonly Lookup[];
    }
  | { readonly kind: "recall"; readonly prefix: number }
  | {
      readonly kind: "remember";
      readonly prefix: number;
      readonly whole: Summary;
      readonly parts: readonly SummaryPart[];
    }
  | { readonly kind: "close" };

export interface Reply {
  readonly tables?: readonly etcd.Table[];
  /** Why a lookup was given up, so that its records must be scanned. */
  readonly obstacle?: string;
  /** The summary of a prefix that has not changed; otherwise `parts`. */
  readonly whole?: Summary;
  readonly parts?: readonly SummaryPart[];
}

export interface Answer {
  /** An encoded SqlResponse without revisions; for `infer`, an InferColumnsResponse. */
  readonly bytes: Uint8Array;
  /** Only for `describe`. */
  readonly parameterTypes?: readonly string[];
}

export type ToChild =
  | QueryOrder
  /** An encoded RangeResponse, for the call in progress. */
  | { readonly kind: "page"; readonly bytes: Uint8Array }
  /** Undefined if the call failed, which ends the query. */
  | { readonly kind: "reply"; readonly reply: Reply | undefined };

export type FromChild =
  | { readonly kind: "call"; readonly call: Call }
  | { readonly kind: "answer"; readonly answer: Answer }
  | {
      readonly kind: "refused";
      readonly reason: etcd.SqlErrorCode;
      readonly detail: string;
      readonly errorKind: SqlErrorKind;
    }
  /** Only on systems without `/proc`, where the node cannot measure it. */
  | { readonly kind: "memory"; readonly bytes: number };

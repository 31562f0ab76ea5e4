/** What a session asks of its driver. Each effect is answered by one input, or by `failed`. */
import type { Value } from "../fields.ts";
import type { PostgresError } from "../postgres-error.ts";

export interface Column {
  readonly name: string;
  readonly oid: number;
  /** Bytes of a binary value; -1 if it varies. */
  readonly size: number;
  /** The precision and scale of a `numeric`; otherwise -1. */
  readonly modifier: number;
}

/** Whether each value is binary. No entry means all text, and one entry holds for all. */
export type Formats = readonly boolean[];

export interface Query {
  /** DuckDB reads records; PGlite answers for the catalog. */
  readonly engine: "records" | "catalog";
  readonly text: string;
  /** One for each parameter; zero leaves the type to the engine. */
  readonly oids: readonly number[];
  /** Zero leaves only the node's limit. */
  readonly timeoutMs: number;
}

export interface Arguments {
  readonly values: readonly Value[];
  readonly formats: Formats;
  readonly resultFormats: Formats;
}

export interface Description {
  readonly oids: readonly number[];
  readonly columns: readonly Column[];
}

export interface Rows {
  readonly columns: readonly Column[];
  readonly count: number;
  /** The memory that the rows occupy. */
  readonly bytes: number;
  readonly warnings: readonly string[];
  /** @throws PostgresError if PostgreSQL's type cannot hold a value */
  at(index: number, formats: Formats): readonly Value[];
}

export interface Login {
  readonly user: string;
  readonly database: string;
}

export type Effect =
  | { readonly kind: "read" }
  | { readonly kind: "write"; readonly bytes: Uint8Array }
  | { readonly kind: "startTls" }
  /** Cancel the query of the session with this key. */
  | { readonly kind: "cancel"; readonly key: Uint8Array }
  /** Asked without a password first, and again with one if the answer is `needsPassword`. */
  | { readonly kind: "logIn"; readonly login: Login; readonly password?: string }
  /** Fails if the login is no longer valid. */
  | { readonly kind: "verify" }
  | { readonly kind: "describe"; readonly query: Query }
  | { readonly kind: "execute"; readonly query: Query; readonly arguments: Arguments }
  /** The last effect. */
  | { readonly kind: "close" };

export type Input =
  | { readonly kind: "done" }
  | { readonly kind: "failed"; readonly error: PostgresError }
  | { readonly kind: "bytes"; readonly bytes: Uint8Array }
  | { readonly kind: "needsPassword" }
  /** The key has eight bytes: a process id and a secret. */
  | { readonly kind: "loggedIn"; readonly key: Uint8Array }
  | { readonly kind: "description"; readonly description: Description }
  | { readonly kind: "rows"; readonly rows: Rows };

/** A part of a session, which pauses at each effect. */
export type Steps<Result = void> = Generator<Effect, Result, Input>;

export function isBinary(formats: Formats, index: number): boolean {
  return formats[formats.length === 1 ? 0 : index] ?? false;
}

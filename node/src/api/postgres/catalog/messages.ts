import type { Arguments, Description, Login, Query } from "../protocol/effects.ts";

/** A table as the catalog shows it, with PostgreSQL's type names. */
export interface CatalogTable {
  readonly name: string;
  readonly comment: string;
  readonly columns: readonly {
    readonly name: string;
    readonly type: string;
    readonly isNotNull: boolean;
  }[];
  readonly primaryKey: string;
  /** The indexed columns. */
  readonly indexes: readonly string[];
}

export interface CatalogOrder extends Pick<Query, "text" | "oids"> {
  readonly login: Login;
  /** Those that the user may read. */
  readonly tables: readonly CatalogTable[];
  /** Without them, the query is only described. */
  readonly arguments?: Arguments | undefined;
  readonly resultBytesMax: number;
}

export interface CatalogAnswer extends Description {
  readonly kind: "answer";
  /** The bodies of the DataRow messages, one after the other, and where each starts. */
  readonly rows: Uint8Array;
  readonly starts: Uint32Array;
}

export type FromCatalog =
  | { readonly kind: "ready" }
  | CatalogAnswer
  | {
      readonly kind: "refused";
      readonly sqlState: string;
      readonly message: string;
      readonly hint: string | undefined;
      /** The process can answer no further query. */
      readonly isBroken: boolean;
    };

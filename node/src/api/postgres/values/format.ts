import type { FieldReader } from "../fields.ts";

/** A type's forms. PostgreSQL's text is the common one, from which the others are made. */
export interface Format {
  /** The text of a value as it stands in the JSON of a query's rows. */
  fromJson(value: unknown): string;
  toBinary(text: string): Uint8Array;
  /** @throws PostgresError */
  fromBinary(reader: FieldReader): string;
  /** DuckDB's text, if that differs. @throws PostgresError */
  toParameter?(text: string): string;
}

/** A struct, a map or a nested list becomes JSON. */
export function plainText(value: unknown): string {
  return typeof value === "string" ? value : JSON.stringify(value);
}

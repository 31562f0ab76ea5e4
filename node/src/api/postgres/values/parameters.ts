/** A client's parameters as DuckDB takes them. */
import type { Parameter } from "#sql";
import { FieldReader, textOf, type Value } from "../fields.ts";
import { unsupported } from "../postgres-error.ts";
import { typeOfOid } from "./types.ts";

/** @throws PostgresError */
export function parameterFrom(
  value: Value,
  { oid, isBinary }: { readonly oid: number; readonly isBinary: boolean },
): Parameter {
  const type = typeOfOid(oid);
  if (value === undefined) return { type: type?.duckDb, text: null };
  if (type === undefined) {
    if (isBinary) throw unsupported(`a parameter of the type with OID ${oid} must be sent as text`);
    return { type: undefined, text: textOf(value) };
  }
  const reader = new FieldReader(value, "invalidBinaryRepresentation");
  const written = isBinary ? reader.end(type.format.fromBinary(reader)) : textOf(value);
  // DuckDB would take each element of a JSON list for a JSON string.
  const name = type.duckDb === "JSON[]" ? "VARCHAR[]" : type.duckDb;
  return { type: name, text: type.format.toParameter?.(written) ?? written };
}

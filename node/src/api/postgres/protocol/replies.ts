/** The messages that the server sends. */
import { int16, int32, message, string, type Value } from "../fields.ts";
import { PostgresError, type Condition } from "../postgres-error.ts";
import { isBinary, type Column, type Formats } from "./effects.ts";

export const authenticationOk: Uint8Array = message("R", [int32(0)]);
export const passwordRequest: Uint8Array = message("R", [int32(3)]);
export const parseComplete: Uint8Array = message("1");
export const bindComplete: Uint8Array = message("2");
export const closeComplete: Uint8Array = message("3");
export const emptyQuery: Uint8Array = message("I");
export const portalSuspended: Uint8Array = message("s");

export function backendKey(key: Uint8Array): Uint8Array {
  return message("K", [key]);
}

/** Tells a newer client that the server has version 3.0, and none of these options. */
export function negotiateVersion(version: number, options: readonly string[]): Uint8Array {
  return message("v", [int32(version), int32(options.length), ...options.map(string)]);
}

export function parameterStatus(name: string, value: string): Uint8Array {
  return message("S", [string(name), string(value)]);
}

export function readyForQuery(status: string): Uint8Array {
  return message("Z", [Buffer.from(status)]);
}

export function commandComplete(tag: string): Uint8Array {
  return message("C", [string(tag)]);
}

export function parameterDescription(oids: readonly number[]): Uint8Array {
  return message("t", [int16(oids.length), ...oids.map(int32)]);
}

/** NoData for a command without columns. */
export function rowDescription(
  columns: readonly Column[] | undefined,
  formats: Formats,
): Uint8Array {
  if (columns === undefined) return message("n");
  const noTable = new Uint8Array(6);
  const fields = columns.flatMap(({ name, oid, size, modifier }, index) => {
    const format = int16(Number(isBinary(formats, index)));
    return [string(name), noTable, int32(oid), int16(size), int32(modifier), format];
  });
  return message("T", [int16(columns.length), ...fields]);
}

export function dataRow(values: readonly Value[]): Uint8Array {
  const row = Buffer.allocUnsafe(values.reduce((sum, value) => sum + 4 + (value?.length ?? 0), 7));
  row.write("D");
  let offset = row.writeUInt16BE(values.length, row.writeInt32BE(row.length - 1, 1));
  for (const value of values) {
    offset = row.writeInt32BE(value?.length ?? -1, offset);
    if (value !== undefined) row.set(value, offset);
    offset += value?.length ?? 0;
  }
  return row;
}

export function errorResponse(error: PostgresError): Uint8Array {
  return message("E", reportFields(error.details.isFatal === true ? "FATAL" : "ERROR", error));
}

export function warning(condition: Condition, text: string): Uint8Array {
  return message("N", reportFields("WARNING", new PostgresError(condition, text)));
}

function reportFields(severity: string, error: PostgresError): readonly Uint8Array[] {
  const { hint: H, routine: R } = error.details;
  const fields = Object.entries({ S: severity, V: severity, C: error.sqlState, M: error.message });
  if (H !== undefined) fields.push(["H", H]);
  if (R !== undefined) fields.push(["R", R]);
  return [...fields.map(([code, text]) => string(code + text)), Uint8Array.of(0)];
}

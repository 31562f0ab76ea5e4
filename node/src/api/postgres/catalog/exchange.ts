/** One query to PGlite in the extended protocol, which takes no second statement. */
import { FieldReader, int16, int32, message, sized, string } from "../fields.ts";
import { PostgresError } from "../postgres-error.ts";
import type { Column, Formats } from "../protocol/effects.ts";
import type { CatalogAnswer, CatalogOrder } from "./messages.ts";

const unnamed = string("");

export function encodeQuery({ text, oids, arguments: bound }: CatalogOrder): Uint8Array {
  // The `\l` of psql 15 and 16 asks for this column by its former name.
  const current = text.replace(/\bd\.daticulocale as /, "d.datlocale as ");
  const messages = [
    message("P", [unnamed, string(current), int16(oids.length), ...oids.map(int32)]),
    message("D", [string("S")]),
  ];
  if (bound !== undefined) {
    const values = [
      ...formatsOf(bound.formats),
      int16(bound.values.length),
      ...sized(bound.values),
    ];
    messages.push(
      message("B", [unnamed, unnamed, ...values, ...formatsOf(bound.resultFormats)]),
      message("E", [unnamed, int32(0)]),
    );
  }
  return Buffer.concat([...messages, message("S")]);
}

/** @throws PostgresError; Error if PGlite broke off, as it does when its stack overflows */
export function decodeAnswer(bytes: Uint8Array, order: CatalogOrder): CatalogAnswer {
  const { bodies, rows } = messagesFrom(bytes);
  const [error, parameters, columns] = [bodies.get("E"), bodies.get("t"), bodies.get("T")];
  const refusal = error && errorFrom(error);
  // A statement or portal is missing only if the step that makes it broke off.
  if (refusal !== undefined && !["26000", "34000"].includes(refusal.sqlState)) throw refusal;
  const isComplete = bodies.has("Z") && (order.arguments === undefined || bodies.has("C"));
  if (!isComplete || refusal !== undefined || parameters === undefined)
    throw new Error("the query is too complex");
  if (bytes.length > order.resultBytesMax) {
    const text = `the result is over ${order.resultBytesMax / 2 ** 20} MiB; add a LIMIT`;
    throw new PostgresError("programLimitExceeded", text);
  }
  let end = 0;
  return {
    kind: "answer",
    oids: parameters.list(() => parameters.int32() >>> 0),
    columns: columns?.list(() => columnFrom(columns)) ?? [],
    rows: Buffer.concat(rows),
    starts: Uint32Array.from(rows, ({ length }) => (end += length) - length),
  };
}

/** All rows, and the last message of each other type. */
function messagesFrom(bytes: Uint8Array): {
  readonly bodies: ReadonlyMap<string, FieldReader>;
  readonly rows: readonly Uint8Array[];
} {
  const bodies = new Map<string, FieldReader>();
  const rows: Uint8Array[] = [];
  const reader = new FieldReader(bytes);
  for (let offset = 0; offset < bytes.length;) {
    const [type, length] = [reader.letter(), reader.int32()];
    if (type === "D") rows.push(reader.bytes(length - 4));
    else bodies.set(type, new FieldReader(reader.bytes(length - 4)));
    offset += 1 + length;
  }
  return { bodies, rows };
}

function formatsOf(formats: Formats): readonly Uint8Array[] {
  return [formats.length, ...formats.map(Number)].map(int16);
}

function columnFrom(body: FieldReader): Column {
  const [name] = [body.string(), body.bytes(6)];
  const [oid, size, modifier] = [body.int32() >>> 0, body.int16(), body.int32(), body.int16()];
  return { name, oid, size, modifier };
}

function errorFrom(body: FieldReader): PostgresError {
  const fields = new Map<string, string>();
  for (let field = body.string(); field !== ""; field = body.string()) {
    fields.set(field.slice(0, 1), field.slice(1, 1000));
  }
  const sqlState = fields.get("C") ?? "XX000";
  return new PostgresError({ sqlState }, fields.get("M") ?? "").with({ hint: fields.get("H") });
}

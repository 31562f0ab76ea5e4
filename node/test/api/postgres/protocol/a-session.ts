/** A session with a scripted driver. Replies are short lines: the type, and what matters of it. */
import {
  FieldReader,
  int16,
  int32,
  message,
  sized,
  string,
} from "../../../../src/api/postgres/fields.ts";
import { PostgresError, PostgresSession, rowsFrom } from "#api/postgres";

export const sync = message("S");
export const query = (text) => message("Q", [string(text)]);
export const parse = (text, name = "") => message("P", [string(name), string(text), int16(0)]);
export const describing = (target) => message("D", [string(target)]);
export const execute = (rows = 0, name = "") => message("E", [string(name), int32(rows)]);
export const startup = (parameters, version = 3 << 16) =>
  message(" ", [
    int32(version),
    ...Object.entries(parameters).flat().map(string),
    string(""),
  ]).subarray(1);

export function bind({ name = "", statement = "", values = [], formats = [] } = {}) {
  const bound = [int16(values.length), ...sized(values.map((value) => Buffer.from(value)))];
  const results = [formats.length, ...formats].map(int16);
  return message("B", [string(name), string(statement), int16(0), ...bound, ...results]);
}

/** Its engine answers every query with the rows 1, 2 and 3, unless the text has `fail`. */
export function aSession({ hasTls = false, isStarted = true } = {}) {
  const session = new PostgresSession({ hasTls });
  let effect = session.step({ kind: "done" });
  const driver = {
    session,
    asked: [],
    type: "INTEGER",
    send: (...messages) => {
      const output = [];
      effect = session.step({ kind: "bytes", bytes: Buffer.concat(messages) });
      while (effect.kind !== "read" && effect.kind !== "close") {
        if (effect.kind === "write") output.push(...linesOf(effect.bytes));
        else if (effect.kind !== "verify") driver.asked.push(effect);
        effect = session.step(answerTo(effect, driver.type));
      }
      return [...output, ...(effect.kind === "close" ? ["closed"] : [])].join(" | ");
    },
  };
  if (isStarted) driver.send(startup({ user: "ada" }));
  driver.asked.length = 0;
  return driver;
}

function answerTo(effect, type) {
  if (effect.kind === "logIn") return { kind: "loggedIn", key: new Uint8Array(8) };
  if (effect.query === undefined) return { kind: "done" };
  if (/fail/.test(effect.query.text)) {
    return { kind: "failed", error: new PostgresError("undefinedTable", "no such table") };
  }
  const rows = rowsFrom({ columns: [{ name: "n", type }], rows: ["[1]", "[2]", "[3]"], bytes: 9 });
  if (effect.kind === "execute") return { kind: "rows", rows };
  const oids = effect.query.oids.map(() => 25);
  return { kind: "description", description: { oids, columns: rows.columns } };
}

function linesOf(bytes) {
  if (bytes.length === 1) return [String(bytes)];
  const lines = [];
  for (let start = 0; start < bytes.length; start += 1 + bytes.readInt32BE(start + 1)) {
    const type = String.fromCodePoint(bytes[start]);
    const body = bytes.subarray(start + 5, start + 1 + bytes.readInt32BE(start + 1));
    lines.push(`${type} ${contentOf(type, body)}`.trim());
  }
  return lines;
}

function contentOf(type, body) {
  const reader = new FieldReader(body);
  if (type === "D") return reader.list(() => reader.value()).join(",");
  if (type === "t") return reader.list(() => reader.int32()).join(",");
  if (type === "E" || type === "N") return String(body).split("\0")[2].slice(1);
  return "CSZ".includes(type) ? String(body).replaceAll("\0", " ") : "";
}

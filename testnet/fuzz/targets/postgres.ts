/**
 * Messages for one PostgreSQL session. The output must be whole messages, no query may start before
 * the login, and nothing may follow a fatal error.
 */
import assert from "node:assert/strict";
import {
  parameterFrom,
  PostgresError,
  PostgresSession,
  rowsFrom,
  type Effect,
  type Input,
} from "@pyralog/node/api/postgres";
import type { Target } from "../target.ts";

const latin1 = (text: string): Buffer => Buffer.from(text, "latin1");
const startup = "\0\x03\0\0user\0ada\0options\0-c statement_timeout=5s\0\0";
const rows = rowsFrom({
  columns: [
    { name: "total", type: "DECIMAL(18,2)" },
    { name: "days", type: "DATE[]" },
  ],
  rows: ['["1.50",["2030-01-31",null]]', "[null,[]]"],
  bytes: 40,
  warnings: ["a warning"],
});
const oids = [16, 17, 20, 700, 701, 1007, 1009, 1082, 1083, 1184, 1186, 1231, 1700, 2950, 3802];
const words =
  "begin commit rollback savepoint release to set local reset show all declare cursor with hold " +
  "for fetch close deallocate discard select from pg_class insert copy $1 $$ /* */ -- ' \" ;";

/**
 * An input is a mode, and messages with a type and a length of one byte each, so that most
 * mutations leave the framing intact. In mode 1 the first is the startup message; mode 2 sends the
 * bytes as they are.
 */
const seeds = [
  seed(0, "Qbegin; savepoint a; set local timezone = 'UTC'; show all; rollback to a; commit\0"),
  seed(0, "Qdeclare c cursor with hold for table t; fetch 1 c; select 1; close all\0", "X"),
  seed(0, "Ps\0select $1\0\0\0", "DSs\0", "CSs\0", "H", "S", "Qselect * from pg_class\0"),
  seed(1, ` ${startup}`, "psecret\0", "Qselect fail\0"),
  seed(1, " \x04\xd2\x16\x2f", " \x04\xd2\x16\x2ekey-key!"),
  ...oids.flatMap((oid) => {
    const type = String.fromCodePoint(oid >> 8, oid & 0xff);
    const array = `\0\0\0\x01\0\0\0\0\0\0\0\x17\0\0\0\x01\0\0\0\x01\0\0\0\x04\0\0\0\x07`;
    const values = ['\0{1.5,"a",NULL}', `\x01${oid === 1007 ? array : "\0".repeat(8)}`];
    return values.map(([format, ...value]) => {
      const sized = `\0\0\0${String.fromCodePoint(value.length)}${value.join("")}`;
      const bind = `B\0\0\0\x01\0${format}\0\x01${sized}\0\x01\0\x01`;
      return seed(0, `P\0select $1\0\0\x01\0\0${type}`, bind, "DP\0", "E\0\0\0\0\x01", "S");
    });
  }),
];

export function createTarget(): Target {
  return { shape: "bytes", prefixBytes: 1, seeds, tokens: words.split(" ").map(latin1), run };
}

function seed(mode: number, ...messages: readonly string[]): Uint8Array {
  const parts = messages.map((one) => one[0] + String.fromCodePoint(one.length - 1) + one.slice(1));
  return latin1(String.fromCodePoint(mode) + parts.join(""));
}

function run(input: Uint8Array): void {
  const [mode = 0] = input;
  let bytes = bytesFrom(mode % 3, input.subarray(1));
  const session = new PostgresSession({ hasTls: mode % 2 === 1 });
  const output: Uint8Array[] = [];
  let isLoggedIn = false;
  for (let effect = session.step({ kind: "done" }); effect.kind !== "close";) {
    let answer = answerTo(effect);
    if (effect.kind === "read" && bytes.length > 0) {
      answer = { kind: "bytes", bytes: bytes.subarray(0, 3 + (mode >> 2) * 5) };
      bytes = bytes.subarray(answer.bytes.length);
    }
    // The answer to a request for TLS is a single byte.
    if (effect.kind === "write" && effect.bytes.length > 1) output.push(effect.bytes);
    isLoggedIn ||= answer.kind === "loggedIn";
    assert.ok(isLoggedIn || !("query" in effect), "a query starts before the login");
    effect = session.step(answer);
  }
  assert.equal(session.unsentBytes, 0);
  checkOutput(Buffer.concat(output));
}

function answerTo(effect: Effect): Input {
  try {
    if (effect.kind === "read")
      throw new PostgresError("adminShutdown", "end").with({ isFatal: true });
    if (effect.kind === "logIn") {
      if (effect.password === undefined) return { kind: "needsPassword" };
      if (effect.password === "secret") return { kind: "loggedIn", key: new Uint8Array(8) };
      throw new PostgresError("invalidPassword", "wrong");
    }
    return "query" in effect ? engineAnswerTo(effect) : { kind: "done" };
  } catch (error) {
    if (error instanceof PostgresError) return { kind: "failed", error };
    throw error;
  }
}

function engineAnswerTo(effect: Extract<Effect, { kind: "describe" | "execute" }>): Input {
  const { query } = effect;
  if (query.text.includes("fail")) throw new PostgresError("syntaxError", query.text);
  if (effect.kind === "describe") {
    return { kind: "description", description: { oids: query.oids, columns: rows.columns } };
  }
  const { values, formats } = effect.arguments;
  for (const [index, value] of values.entries()) {
    parameterFrom(value, { oid: query.oids[index] ?? 0, isBinary: formats[0] ?? false });
  }
  return { kind: "rows", rows };
}

function bytesFrom(mode: number, input: Uint8Array): Uint8Array {
  if (mode === 2) return input;
  const parts =
    mode === 0 ? [framed(latin1(startup)), latin1("p"), framed(latin1("secret\0"))] : [];
  for (let start = 0; start + 2 <= input.length;) {
    const [type = 0, length = 0] = input.subarray(start, start + 2);
    // A space stands for the missing type of a connection's first messages.
    if (type !== 32) parts.push(Buffer.of(type));
    parts.push(framed(input.subarray(start + 2, start + 2 + length)));
    start += 2 + length;
  }
  return Buffer.concat(parts);
}

function framed(body: Uint8Array): Buffer {
  const bytes = Buffer.concat([new Uint8Array(4), body]);
  bytes.writeUInt32BE(bytes.length);
  return bytes;
}

function checkOutput(bytes: Buffer): void {
  let start = 0;
  while (start < bytes.length) {
    const isFatal =
      bytes[start] === 69 && bytes.toString("latin1", start + 5, start + 11) === "SFATAL";
    start += 1 + bytes.readUInt32BE(start + 1);
    assert.ok(!isFatal || start === bytes.length, "a message follows a fatal error");
  }
  assert.equal(start, bytes.length);
}

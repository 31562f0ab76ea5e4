/** Parses the statements that a session answers itself. An engine parses everything else. */
import { postgresLimits as limits } from "../limits.ts";
import { PostgresError, readOnly, unsupported } from "../postgres-error.ts";
import type { Query } from "./effects.ts";
import { engineOf, pingFrom, type Ping } from "./route.ts";
import { isText, TokenCursor, tokenize, type Token } from "./tokens.ts";

export interface Select extends Pick<Query, "engine" | "text"> {
  readonly kind: "select";
  /** The highest `$n`. */
  readonly parameters: number;
}

export interface Assignment {
  readonly name: string;
  /** Undefined for the value at the session's start. */
  readonly value: string | undefined;
}

export type TransactionCommand =
  | { readonly kind: "begin"; readonly tag: string; readonly modes: readonly Assignment[] }
  | { readonly kind: "commit" | "rollback" }
  | { readonly kind: "savepoint" | "release" | "rollbackTo"; readonly name: string };

export type SessionCommand =
  | { readonly kind: "resetAll" | "discardAll" | "unlisten" }
  | {
      readonly kind: "set";
      readonly tag: string;
      readonly isLocal: boolean;
      readonly assignments: readonly Assignment[];
    }
  /** Without a name, all of them. */
  | { readonly kind: "deallocate" | "close"; readonly name: string | undefined };

export type Command =
  | Select
  | Ping
  | { readonly kind: "empty" }
  | { readonly kind: "transaction"; readonly action: TransactionCommand }
  | SessionCommand
  | { readonly kind: "show"; readonly name: string }
  | {
      readonly kind: "declare";
      readonly name: string;
      readonly isHeld: boolean;
      readonly select: Select;
    }
  | { readonly kind: "fetch"; readonly name: string; readonly rowsMax: number };

const parametersMax = 65_535;
const writes = (
  "insert update delete merge truncate create alter drop grant revoke comment refresh lock " +
  "vacuum analyze reindex cluster import notify"
).split(" ");
const others = ["prepare", "execute", "listen", "move", "do", "call"];
const isolationLevels = ["read committed", "read uncommitted", "repeatable read", "serializable"];
const phrases: Readonly<Record<string, string>> = {
  "time zone": "timezone",
  "transaction isolation level": "transaction_isolation",
  "session authorization": "session_authorization",
};

/**
 * Each statement is parsed when its function is called, so that those before a refused one run.
 * @throws PostgresError
 */
export function commandsOf(text: string): readonly (() => Command)[] {
  if (Buffer.byteLength(text) > limits.queryBytesMax) {
    const message = `a query has at most ${limits.queryBytesMax} bytes`;
    throw new PostgresError("programLimitExceeded", message);
  }
  const statements = tokenize(text);
  if (statements.length === 0) return [() => ({ kind: "empty" })];
  return statements.map((tokens) => () => {
    const cursor = new TokenCursor(tokens);
    const action = transactionCommand(cursor);
    const command: Command | undefined = action
      ? { kind: "transaction", action }
      : sessionCommand(cursor, text);
    if (command === undefined) return pingFrom(tokens) ?? selectFrom(tokens, text);
    if (command.kind !== "declare" && cursor.next !== undefined) throw cursor.unexpected();
    return command;
  });
}

function selectFrom(tokens: readonly Token[], text: string): Select {
  const cursor = new TokenCursor(tokens);
  const write = cursor.choose(...writes);
  if (write !== undefined) throw readOnly(write.toUpperCase());
  if (cursor.accept("copy")) {
    if (!tokens.some((token) => isText(token, "to"))) throw readOnly("COPY FROM");
    throw unsupported("COPY is not supported", "Export a query's rows with `psql --csv -c`.");
  }
  const other = cursor.choose(...others);
  if (other !== undefined) throw unsupported(`${other.toUpperCase()} is not supported`);
  let parameters = 0;
  for (const token of tokens) {
    if (token.kind === "parameter") parameters = Math.max(parameters, Number(token.text));
  }
  if (parameters > parametersMax) {
    const message = `a statement has at most ${parametersMax} parameters`;
    throw new PostgresError("programLimitExceeded", message);
  }
  const own = text.slice(tokens[0]?.start, tokens.at(-1)?.end);
  return { kind: "select", engine: engineOf(tokens), text: own, parameters };
}

function transactionCommand(cursor: TokenCursor): TransactionCommand | undefined {
  if (cursor.accept("savepoint")) return { kind: "savepoint", name: cursor.name() };
  if (cursor.accept("release savepoint", "release"))
    return { kind: "release", name: cursor.name() };
  const first = cursor.choose("begin", "start transaction", "commit", "end", "rollback", "abort");
  if (first === undefined) return undefined;
  cursor.accept("work", "transaction");
  if (first === "commit" || first === "end") return { kind: "commit" };
  if (first !== "rollback" && first !== "abort") {
    return { kind: "begin", tag: first.toUpperCase(), modes: modesFrom(cursor, "") };
  }
  if (!cursor.accept("to savepoint", "to")) return { kind: "rollback" };
  return { kind: "rollbackTo", name: cursor.name() };
}

/** A write is refused when it is tried, so `READ WRITE` may be asked for. */
function modesFrom(cursor: TokenCursor, prefix: string): readonly Assignment[] {
  const modes: Assignment[] = [];
  while (cursor.next !== undefined) {
    if (cursor.accept(",", "read only", "read write", "deferrable", "not deferrable")) continue;
    cursor.expect("isolation level");
    modes.push({
      name: `${prefix}transaction_isolation`,
      value: cursor.expect(...isolationLevels),
    });
  }
  return modes;
}

function sessionCommand(cursor: TokenCursor, text: string): Command | undefined {
  if (cursor.accept("show tables", "show all tables")) return undefined;
  if (cursor.accept("show")) return { kind: "show", name: settingName(cursor) };
  if (cursor.accept("set")) return { kind: "set", tag: "SET", ...assignmentsFrom(cursor) };
  if (cursor.accept("reset all")) return { kind: "resetAll" };
  if (cursor.accept("reset")) {
    const assignments = [{ name: settingName(cursor), value: undefined }];
    return { kind: "set", tag: "RESET", isLocal: false, assignments };
  }
  if (cursor.accept("discard all")) return { kind: "discardAll" };
  if (cursor.accept("unlisten *")) return { kind: "unlisten" };
  return cursorCommand(cursor, text);
}

function cursorCommand(cursor: TokenCursor, text: string): Command | undefined {
  if (cursor.accept("declare")) return declareFrom(cursor, text);
  if (cursor.accept("fetch")) return fetchFrom(cursor);
  const first = cursor.choose("deallocate prepare", "deallocate", "close");
  if (first === undefined) return undefined;
  const name = cursor.accept("all") ? undefined : cursor.name();
  return { kind: first === "close" ? "close" : "deallocate", name };
}

function settingName(cursor: TokenCursor): string {
  const phrase = phrases[cursor.choose(...Object.keys(phrases)) ?? ""];
  if (phrase !== undefined) return phrase;
  const parts = [cursor.name()];
  while (cursor.accept(".")) parts.push(cursor.name());
  return parts.join(".").toLowerCase();
}

function assignmentsFrom(cursor: TokenCursor): {
  readonly isLocal: boolean;
  readonly assignments: readonly Assignment[];
} {
  if (cursor.accept("session characteristics as transaction")) {
    return { isLocal: false, assignments: modesFrom(cursor, "default_") };
  }
  if (cursor.accept("transaction")) return { isLocal: true, assignments: modesFrom(cursor, "") };
  const isScoped = !isText(cursor.rest[1], "authorization");
  const isLocal = isScoped && cursor.choose("session", "local") === "local";
  const name = cursor.accept("names") ? "client_encoding" : settingName(cursor);
  cursor.accept("to", "=");
  if (cursor.accept("default", "local"))
    return { isLocal, assignments: [{ name, value: undefined }] };
  const items: string[] = [];
  do items.push((cursor.choose("-") ?? "") + cursor.take("word", "quoted", "string", "number"));
  while (cursor.accept(","));
  return { isLocal, assignments: [{ name, value: items.join(", ") }] };
}

function declareFrom(cursor: TokenCursor, text: string): Command {
  const name = cursor.name();
  const option = cursor.choose("binary", "scroll");
  if (option !== undefined) throw unsupported(`${option.toUpperCase()} cursors are not supported`);
  cursor.accept("insensitive", "asensitive");
  cursor.expect("no scroll cursor", "cursor");
  const isHeld = cursor.choose("with hold", "without hold") === "with hold";
  cursor.expect("for");
  if (cursor.next === undefined) throw cursor.unexpected();
  return { kind: "declare", name, isHeld, select: selectFrom(cursor.rest, text) };
}

function fetchFrom(cursor: TokenCursor): Command {
  if (cursor.accept("backward", "prior", "first", "last", "absolute", "relative", "-")) {
    throw unsupported("a cursor can only be read forward");
  }
  cursor.accept("forward", "next");
  const count = cursor.next?.kind === "number" ? Number(cursor.take("number")) : 1;
  const rowsMax = cursor.accept("all") ? Infinity : Math.floor(count);
  cursor.accept("from", "in");
  return { kind: "fetch", name: cursor.name(), rowsMax };
}

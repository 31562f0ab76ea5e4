/** Describes and executes the commands of one session that has logged in. */
import { assert, hexFromBytes } from "@pyralog/chain/base";
import { sha256 } from "@pyralog/chain/crypto";
import { PostgresError, type Condition } from "../postgres-error.ts";
import type { Channel } from "./channel.ts";
import type { Command, Select, SessionCommand, TransactionCommand } from "./commands.ts";
import type { Column, Formats, Login, Query, Rows, Steps } from "./effects.ts";
import { pingRows, showRows } from "./local-rows.ts";
import { Named, type Portal, type Statement } from "./prepared.ts";
import * as replies from "./replies.ts";
import { withoutDatabase } from "./route.ts";
import { durationMs } from "./settings.ts";
import type { Started } from "./startup.ts";
import { Transaction } from "./transaction.ts";

type Columns = readonly Column[] | undefined;

export class Executor {
  readonly statements: Named<Statement> = new Named("prepared statement");
  readonly portals: Named<Portal> = new Named("portal");
  readonly transaction: Transaction;
  readonly #channel: Channel;
  readonly #login: Login;

  constructor(channel: Channel, { login, settings }: Started) {
    this.#channel = channel;
    this.#login = login;
    this.transaction = new Transaction(settings);
  }

  /** A failed transaction takes only the commands that end the failure. */
  assertRunnable(command: Command): void {
    if (this.transaction.status !== "E") return;
    const { kind } = command.kind === "transaction" ? command.action : command;
    if (["commit", "rollback", "rollbackTo", "empty"].includes(kind)) return;
    const message =
      "current transaction is aborted, commands ignored until end of transaction block";
    throw new PostgresError("inFailedSqlTransaction", message);
  }

  *describeStatement(statement: Statement): Steps<Columns> {
    const { command } = statement;
    this.assertRunnable(command);
    if (command.kind === "fetch") return this.portals.get(command.name).rows?.columns;
    const select = command.kind === "declare" ? command.select : command;
    if (select.kind !== "select") return this.#localRows(command)?.columns;
    const input = yield { kind: "describe", query: this.#queryOf(select, statement) };
    assert(input.kind === "description", "a statement is described");
    statement.oids = input.description.oids;
    if (command.kind === "declare") return undefined;
    statement.shape = shapeOf(input.description.columns);
    return input.description.columns;
  }

  // Runs the portal's query, since only its records tell the columns of `records()`.
  *describePortal(portal: Portal): Steps<Columns> {
    const { statement } = portal;
    const { command } = statement;
    this.assertRunnable(command);
    if (command.kind === "fetch")
      return (yield* this.#rowsOf(this.portals.get(command.name)))?.columns;
    return (yield* this.#rowsOf(portal))?.columns;
  }

  *execute(portal: Portal, rowsMax: number): Steps {
    const { command } = portal.statement;
    const formats = portal.arguments.resultFormats;
    this.assertRunnable(command);
    if (command.kind === "empty") return this.#channel.send(replies.emptyQuery);
    if (command.kind === "declare") return yield* this.#declare(command, portal);
    if (command.kind === "fetch") {
      const limit = Math.min(rowsMax, command.rowsMax - portal.sent);
      const count = yield* this.#sendRows(this.portals.get(command.name), { formats, limit });
      portal.sent += count;
      return this.#finish(count === rowsMax ? undefined : `FETCH ${count}`);
    }
    if (command.kind === "select" || command.kind === "ping" || command.kind === "show") {
      const count = yield* this.#sendRows(portal, { formats, limit: rowsMax });
      if (count === rowsMax) return this.#finish(undefined);
      return this.#finish(command.kind === "show" ? "SHOW" : `SELECT ${count}`);
    }
    this.#finish(
      command.kind === "transaction" ? this.#transact(command.action) : this.#act(command),
    );
  }

  /** Without a tag, the portal may have more rows. */
  #finish(tag: string | undefined): void {
    this.#channel.send(tag === undefined ? replies.portalSuspended : replies.commandComplete(tag));
  }

  *#sendRows(
    portal: Portal,
    { formats, limit }: { readonly formats: Formats; readonly limit: number },
  ): Steps<number> {
    const rows = yield* this.#rowsOf(portal);
    if (rows === undefined) throw new PostgresError("invalidCursorName", "the portal has no rows");
    assertFormats(formats, rows.columns.length);
    const count = Math.min(limit, rows.count - portal.sent);
    for (let left = count; left > 0; left--) {
      this.#channel.send(replies.dataRow(rows.at(portal.sent++, formats)));
      yield* this.#channel.flushIfFull();
    }
    if (portal.sent === rows.count) portal.rows = { ...rows, bytes: 0, at: noRow };
    return count;
  }

  *#rowsOf(portal: Portal): Steps<Rows | undefined> {
    const { statement } = portal;
    const { command } = statement;
    const known = portal.rows ?? this.#localRows(command);
    if (known !== undefined) portal.rows = known;
    if (known !== undefined || command.kind !== "select") return known;
    const query = this.#queryOf(command, statement);
    const input = yield { kind: "execute", query, arguments: portal.arguments };
    assert(input.kind === "rows", "a query is answered with rows");
    const shape = shapeOf(input.rows.columns);
    if ((statement.shape ??= shape) !== shape) throw shapeChanged();
    for (const text of input.rows.warnings) this.#warn("warning", text);
    portal.rows = input.rows;
    return input.rows;
  }

  #localRows(command: Command): Rows | undefined {
    if (command.kind === "show") return showRows(command.name, this.transaction.settings);
    return command.kind === "ping" ? pingRows(command, this.#login) : undefined;
  }

  #queryOf({ engine, text }: Select, { oids }: Statement): Query {
    const timeoutMs = durationMs(this.transaction.setting("statement_timeout"));
    return { engine, text: withoutDatabase(text, this.#login.database), oids, timeoutMs };
  }

  *#declare({ name, isHeld, select }: Command & { kind: "declare" }, portal: Portal): Steps {
    if (!isHeld) this.transaction.assertOpen("DECLARE CURSOR");
    const statement = { ...portal.statement, command: select };
    const cursor = { ...portal, statement, isHeld, sent: 0 };
    yield* this.#rowsOf(cursor);
    this.portals.add(name, cursor);
    this.#finish("DECLARE CURSOR");
  }

  /** Returns the command's tag. */
  #transact(command: TransactionCommand): string {
    const { transaction } = this;
    switch (command.kind) {
      case "begin":
        if (transaction.status === "I") transaction.begin();
        else this.#warn("activeSqlTransaction", "there is already a transaction in progress");
        transaction.set(command.modes, true);
        return command.tag;
      case "commit":
      case "rollback":
        return this.#end(command.kind === "commit" && transaction.status !== "E");
      case "savepoint":
        transaction.save(command.name);
        return "SAVEPOINT";
      case "release":
        transaction.release(command.name);
        return "RELEASE";
      case "rollbackTo":
        transaction.rollBackTo(command.name);
        return "ROLLBACK";
    }
  }

  /** Returns the command's tag. */
  #act(command: SessionCommand): string {
    const { transaction } = this;
    switch (command.kind) {
      case "set":
        if (command.isLocal && transaction.status === "I") {
          this.#warn("noActiveSqlTransaction", "this SET has effect only in a transaction block");
        }
        transaction.set(command.assignments, command.isLocal);
        return command.tag;
      case "resetAll":
        transaction.resetAll();
        return "RESET";
      case "discardAll":
        transaction.resetAll();
        this.statements.clear();
        this.portals.clear();
        return "DISCARD ALL";
      case "unlisten":
        return "UNLISTEN";
      case "deallocate":
        return `DEALLOCATE${remove(this.statements, command.name)}`;
      case "close":
        return `CLOSE CURSOR${remove(this.portals, command.name)}`;
    }
  }

  #end(isCommit: boolean): string {
    if (this.transaction.status === "I") {
      this.#warn("noActiveSqlTransaction", "there is no transaction in progress");
    }
    this.transaction.end(isCommit);
    this.portals.clear((portal) => portal.isHeld);
    return isCommit ? "COMMIT" : "ROLLBACK";
  }

  #warn(condition: Condition, text: string): void {
    if (this.transaction.setting("client_min_messages") === "error") return;
    this.#channel.send(replies.warning(condition, text));
  }
}

export function assertFormats(formats: Formats, count: number): void {
  if (formats.length <= 1 || formats.length === count) return;
  const message = `bind message has ${formats.length} formats for ${count} values`;
  throw new PostgresError("protocolViolation", message);
}

function shapeOf(columns: readonly Column[]): string {
  const text = JSON.stringify(columns.map(({ name, oid }) => [name, oid]));
  return hexFromBytes(sha256(Buffer.from(text)));
}

/** PostgreSQL's words, on which drivers prepare the statement again. */
function shapeChanged(): PostgresError {
  return new PostgresError("featureNotSupported", "cached plan must not change result type").with({
    hint: "Prepare the statement again. A table's columns, unlike those of records(), are stable.",
    routine: "RevalidateCachedQuery",
  });
}

/** Returns the end of the command's tag. */
function remove(from: Named<Statement> | Named<Portal>, name: string | undefined): string {
  if (name === undefined) {
    from.clear();
    return " ALL";
  }
  from.get(name);
  from.delete(name);
  return "";
}

/** Replaces the rows of a finished portal, so that their memory is freed. */
function noRow(): never {
  throw new RangeError("the portal has sent all its rows");
}

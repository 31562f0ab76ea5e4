/** The simple and the extended query protocol, after the login. */
import { postgresLimits as limits } from "../limits.ts";
import { PostgresError } from "../postgres-error.ts";
import type { Channel } from "./channel.ts";
import { commandsOf, type Command } from "./commands.ts";
import type { Steps } from "./effects.ts";
import { assertFormats, type Executor } from "./executor.ts";
import type { Statement } from "./prepared.ts";
import * as replies from "./replies.ts";
import { decodeRequest, type Request } from "./requests.ts";
import { settingNamed, type Settings } from "./settings.ts";

/** What a parameter or a format costs beyond its bytes. */
const itemBytes = 100;

export class Conversation {
  readonly #channel: Channel;
  readonly #executor: Executor;
  #reported: Settings = new Map();

  constructor(channel: Channel, executor: Executor) {
    this.#channel = channel;
    this.#executor = executor;
  }

  // Returns when the client says goodbye. Only a fatal error is thrown.
  *run(): Steps {
    this.#ready();
    // After an error in the extended protocol, messages are skipped up to the next Sync.
    for (let isSkipping = false; ;) {
      yield* this.#channel.flushIfFull();
      const type = yield* this.#channel.type();
      const body = yield* this.#channel.body(limits.messageBytesMax);
      if (type === "X") return;
      // A client may have sent the data of a refused COPY already.
      if ("dcf".includes(type) || (isSkipping && type !== "S")) continue;
      const endsCycle = "QSF".includes(type);
      isSkipping = false;
      try {
        yield* this.#handle(decodeRequest(type, body));
      } catch (error) {
        if (!(error instanceof PostgresError) || error.details.isFatal === true) throw error;
        this.#channel.send(replies.errorResponse(error));
        this.#executor.transaction.fail();
        isSkipping = !endsCycle;
      }
      if (endsCycle) this.#ready();
    }
  }

  *#handle(request: Request): Steps {
    const { statements, portals } = this.#executor;
    switch (request.kind) {
      case "query":
        return yield* this.#query(request.text);
      case "parse":
        return this.#parse(request);
      case "bind":
        return this.#bind(request);
      case "describe":
        return yield* this.#describe(request);
      case "execute":
        yield { kind: "verify" };
        return yield* this.#executor.execute(portals.get(request.name), request.rowsMax);
      case "close":
        (request.isPortal ? portals : statements).delete(request.name);
        return this.#channel.send(replies.closeComplete);
      case "flush":
        return yield* this.#channel.flush();
      case "sync":
        return undefined;
    }
  }

  *#query(text: string): Steps {
    const executor = this.#executor;
    executor.statements.delete("");
    for (const parse of commandsOf(text)) {
      yield { kind: "verify" };
      const statement = statementOf(parse(), { text, oids: [] });
      if (statement.oids.length > 0) {
        const message = `there is no parameter $${statement.oids.length}`;
        throw new PostgresError("undefinedParameter", message);
      }
      const bound = { values: [], formats: [], resultFormats: [] };
      const portal = {
        statement,
        arguments: bound,
        bytes: statement.bytes,
        isHeld: false,
        sent: 0,
      };
      executor.portals.add("", portal);
      const columns = yield* executor.describePortal(portal);
      if (columns !== undefined) this.#channel.send(replies.rowDescription(columns, []));
      yield* executor.execute(portal, Infinity);
      yield* this.#channel.flushIfFull();
    }
    executor.portals.delete("");
  }

  #parse(request: Request & { kind: "parse" }): void {
    if (request.name === "") this.#executor.statements.delete("");
    const [parse, second] = commandsOf(request.text);
    if (parse === undefined || second !== undefined) {
      const message = "cannot insert multiple commands into a prepared statement";
      throw new PostgresError("syntaxError", message);
    }
    const statement = statementOf(parse(), request);
    this.#executor.assertRunnable(statement.command);
    this.#executor.statements.add(request.name, statement);
    this.#channel.send(replies.parseComplete);
  }

  #bind({ name, arguments: bound, ...request }: Request & { kind: "bind" }): void {
    const statement = this.#executor.statements.get(request.statement);
    const { values, formats, resultFormats } = bound;
    assertFormats(formats, values.length);
    if (values.length !== statement.oids.length) {
      const message =
        `bind message supplies ${values.length} parameters, ` +
        `but prepared statement "${request.statement}" requires ${statement.oids.length}`;
      throw new PostgresError("protocolViolation", message);
    }
    this.#executor.assertRunnable(statement.command);
    let bytes = statement.bytes + itemBytes * (values.length + resultFormats.length);
    for (const value of values) bytes += value?.length ?? 0;
    this.#executor.portals.add(name, {
      statement,
      arguments: bound,
      bytes,
      isHeld: false,
      sent: 0,
    });
    this.#channel.send(replies.bindComplete);
  }

  *#describe({ name, isPortal }: { readonly name: string; readonly isPortal: boolean }): Steps {
    const executor = this.#executor;
    if (isPortal) {
      const portal = executor.portals.get(name);
      const columns = yield* executor.describePortal(portal);
      return this.#channel.send(replies.rowDescription(columns, portal.arguments.resultFormats));
    }
    const statement = executor.statements.get(name);
    const columns = yield* executor.describeStatement(statement);
    this.#channel.send(replies.parameterDescription(statement.oids));
    this.#channel.send(replies.rowDescription(columns, []));
  }

  #ready(): void {
    const { transaction, portals } = this.#executor;
    if (transaction.status === "I") portals.clear((portal) => portal.isHeld);
    for (const [key, value] of transaction.settings) {
      const { name, isReported = false } = settingNamed(key);
      if (!isReported || this.#reported.get(key) === value) continue;
      this.#channel.send(replies.parameterStatus(name, value));
    }
    this.#reported = transaction.settings;
    this.#channel.send(replies.readyForQuery(transaction.status));
  }
}

function statementOf(
  command: Command,
  { text, oids }: { readonly text: string; readonly oids: readonly number[] },
): Statement {
  const select = command.kind === "declare" ? command.select : command;
  const length = Math.max(oids.length, select.kind === "select" ? select.parameters : 0);
  const all = Array.from({ length }, (_, index) => oids[index] ?? 0);
  return { command, oids: all, bytes: text.length + 8 * length };
}

/** Runs a bounded number of queries, each in a process that is kept for later ones. */
import type { etcd } from "@pyralog/chain/codec";
import type { SqlConfig } from "#config";
import { sqlLimits } from "./limits.ts";
import type { Answer, QueryOrder } from "./messages.ts";
import { QueryProcess } from "./query-process.ts";
import { QueryReads, type Source } from "./query-reads.ts";
import { invalidQuery, SqlError } from "./sql-error.ts";
import { Summaries } from "./summaries.ts";

interface Query extends Pick<QueryOrder, "mode" | "query" | "parameters" | "user"> {
  readonly signal: AbortSignal;
  readonly source: Source;
}

export interface Outcome extends Answer {
  readonly revisions: readonly etcd.ShardRevision[];
}

export class QueryRunner {
  readonly #settings: SqlConfig;
  readonly #summaries = new Summaries();
  /** The one used last is at the end, so that the others reach their idle time. */
  #idle: QueryProcess[] = [];
  #running = 0;
  #isClosed = false;

  constructor(settings: SqlConfig) {
    this.#settings = settings;
  }

  /** @throws SqlError, and what the source and its snapshot throw */
  async run(query: Query): Promise<Outcome> {
    this.#admit(query);
    this.#running++;
    try {
      // An idle process may have been killed a moment ago, which shows only now.
      for (let warm = this.#takeIdle(query.user); warm; warm = this.#takeIdle(query.user)) {
        const reads = this.#readsOf(query, warm);
        const outcome = await this.#runIn(warm, { query, reads }).catch((error: unknown) => {
          const hasDied = error instanceof SqlError && error.reason === "SQL_FAILED";
          if (!hasDied || reads.hasBegun) throw error;
        });
        if (outcome !== undefined) return outcome;
      }
      const fresh = new QueryProcess(this.#settings);
      return await this.#runIn(fresh, { query, reads: this.#readsOf(query, fresh) });
    } finally {
      this.#running--;
    }
  }

  /** Ends the idle processes, and each busy one after its query. */
  async close(): Promise<void> {
    this.#isClosed = true;
    const idle = this.#idle.splice(0);
    for (const child of idle) child.kill(undefined);
    await Promise.all(idle.map(({ ended }) => ended));
  }

  #admit({ query, parameters, signal }: Query): void {
    signal.throwIfAborted();
    if (Buffer.byteLength(query) > sqlLimits.queryBytesMax) {
      throw invalidQuery("limit", `a query has at most ${sqlLimits.queryBytesMax} bytes`);
    }
    const { parametersMax, parameterBytesMax } = sqlLimits;
    const bytes = parameters.reduce((sum, { text }) => sum + Buffer.byteLength(text ?? ""), 0);
    if (parameters.length > parametersMax || bytes > parameterBytesMax) {
      const most = `${parametersMax} parameters, of ${parameterBytesMax} bytes together`;
      throw invalidQuery("limit", `a query has at most ${most}`);
    }
    if (query.includes("\0")) throw invalidQuery("syntax", "the query has a NUL character");
    if (this.#running < this.#settings.queriesMax) return;
    const remedy = "try again, or raise max_queries under [sql] in config.toml";
    throw new SqlError("SQL_BUSY", `this node runs ${this.#running} already; ${remedy}`);
  }

  /** Prefers the user's own, which need not start another DuckDB instance. */
  #takeIdle(user: string): QueryProcess | undefined {
    this.#idle = this.#idle.filter(({ isAlive }) => isAlive);
    const own = this.#idle.findLastIndex((child) => child.user === user);
    return this.#idle.splice(own, 1)[0];
  }

  #readsOf({ source }: Query, child: QueryProcess): QueryReads {
    return new QueryReads({
      source,
      summaries: this.#summaries,
      indexBytesMax: this.#settings.memoryBytesMax / 8,
      send: (bytes) => child.send({ kind: "page", bytes }),
    });
  }

  async #runIn(
    child: QueryProcess,
    { query, reads }: { readonly query: Query; readonly reads: QueryReads },
  ): Promise<Outcome> {
    const { signal, source: _, ...asked } = query;
    const { memoryBytesMax, resultBytesMax } = this.#settings;
    const cancel = (): void => child.kill(signal.reason);
    child.user = query.user;
    child.begin();
    signal.addEventListener("abort", cancel);
    if (signal.aborted) cancel();
    try {
      const order = { kind: "query", ...asked, memoryBytesMax, resultBytesMax } as const;
      return { ...(await converse(child, { order, reads })), revisions: reads.revisions };
    } finally {
      signal.removeEventListener("abort", cancel);
      reads.close();
      await this.#release(child, reads.hasBegun);
    }
  }

  /** A process that never spoke is not replaced, since the next one may fail alike. */
  async #release(child: QueryProcess, hasSpoken: boolean): Promise<void> {
    if (this.#isClosed) child.kill(undefined);
    child.rest();
    if (child.isAlive) return void this.#idle.push(child);
    await child.ended;
    if (this.#isClosed || !hasSpoken) return;
    const next = new QueryProcess(this.#settings);
    next.rest();
    this.#idle.unshift(next);
  }
}

async function converse(
  child: QueryProcess,
  { order, reads }: { readonly order: QueryOrder; readonly reads: QueryReads },
): Promise<Answer> {
  const failures: unknown[] = [];
  let message = await child.ask(order);
  while (message.kind === "call") {
    const answering = child.during(reads.answer(message.call));
    const reply = await answering.catch((error: unknown) => void failures.push(error));
    message = await child.ask({ kind: "reply", reply });
  }
  if (failures.length > 0) throw failures[0];
  if (message.kind === "answer") return message.answer;
  const error = new SqlError(message.reason, { kind: message.errorKind, detail: message.detail });
  // DuckDB may be missing or damaged, and Node remembers a failed import.
  if (error.reason !== "SQL_INVALID" && error.reason !== "SQL_RESULT_TOO_LARGE") child.kill(error);
  throw error;
}

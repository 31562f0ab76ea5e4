/** Gives catalog queries to one process in turn. It starts on first use, and again if it ends. */
import { assert } from "@pyralog/chain/base";
import { FieldReader } from "../fields.ts";
import { postgresLimits as limits } from "../limits.ts";
import { PostgresError, unsupported } from "../postgres-error.ts";
import { isBinary, type Formats, type Rows } from "../protocol/effects.ts";
import { QueryQueue } from "../query-queue.ts";
import { unlessAborted } from "../unless-aborted.ts";
import { CatalogProcess } from "./catalog-process.ts";
import type { CatalogAnswer, CatalogOrder } from "./messages.ts";

const stopped = new PostgresError("queryCanceled", "the catalog's process was stopped");

export class CatalogQueue {
  readonly #timeoutMs: number;
  readonly #queue = new QueryQueue(1);
  #process: CatalogProcess | undefined;
  #idle: NodeJS.Timeout | undefined;

  constructor(options: { readonly timeoutMs: number }) {
    this.#timeoutMs = options.timeoutMs;
  }

  /** @throws PostgresError, or the signal's reason */
  ask(order: CatalogOrder, signal: AbortSignal): Promise<CatalogAnswer> {
    const run = (): Promise<CatalogAnswer> => {
      clearTimeout(this.#idle);
      return this.#run(order, signal).finally(() => {
        this.#idle = setTimeout(() => this.stop(), limits.catalogIdleMsMax).unref();
      });
    };
    return unlessAborted(this.#queue.run(run, signal), signal);
  }

  stop(): void {
    clearTimeout(this.#idle);
    this.#process?.kill(stopped);
  }

  async #run(order: CatalogOrder, signal: AbortSignal): Promise<CatalogAnswer> {
    signal.throwIfAborted();
    const child = this.#process?.isAlive === true ? this.#process : new CatalogProcess();
    this.#process = child;
    await child.ready;
    signal.throwIfAborted();
    let grace: NodeJS.Timeout | undefined;
    // Most queries end by themselves sooner than another process would start.
    const cancel = (): void => {
      grace = setTimeout(() => child.kill(stopped), limits.catalogCancelMsMax);
    };
    signal.addEventListener("abort", cancel);
    try {
      const answer = await child.ask(order, this.#timeoutMs);
      assert(answer.kind === "answer", "an order is answered or refused");
      return answer;
    } finally {
      signal.removeEventListener("abort", cancel);
      clearTimeout(grace);
    }
  }
}

/** PGlite has encoded the rows already, in the formats that the query was bound with. */
export function catalogRows({ columns, rows, starts }: CatalogAnswer, bound: Formats): Rows {
  return {
    columns,
    count: starts.length,
    bytes: rows.length + starts.byteLength,
    warnings: [],
    at(index, formats) {
      if (columns.some((_, column) => isBinary(formats, column) !== isBinary(bound, column))) {
        throw unsupported("a cursor on the catalog cannot change its rows' format");
      }
      const row = new FieldReader(rows.subarray(starts[index]));
      return row.list(() => row.value());
    },
  };
}

/** The entry of a query process. It answers one query at a time, until the node kills it. */
import { yieldToNode } from "../confinement.ts";
import { sqlLimits } from "../limits.ts";
import type { FromChild, QueryOrder, Reply, ToChild } from "../messages.ts";
import { SqlError } from "../sql-error.ts";
import { Engine } from "./engine.ts";
import type { Store } from "./reading/store.ts";
import { answerQuery } from "./session.ts";

interface Pending extends PromiseWithResolvers<Reply> {
  readonly onPage: ((page: Uint8Array) => void) | undefined;
  failure?: { readonly reason: unknown };
}

const isLinux = process.platform === "linux";
const tell = (message: FromChild): void => void process.send?.(message);
const engine = new Engine(Number(process.argv[2]));
/** A query waits until the one before it has been cleared away. */
let ready = engine.prepare();
let pending: Pending | undefined;

// `process.exit` would wait for DuckDB's threads.
process.on("disconnect", () => process.kill(process.pid, "SIGKILL"));
process.on("message", hear);
// `bin/guard.js` unrefs the IPC channel, which would let this process exit.
process.channel?.ref();
yieldToNode();

const store: Store = (call, onPage) => {
  pending = { ...Promise.withResolvers(), onPage };
  tell({ kind: "call", call });
  return pending.promise;
};

function hear(message: ToChild): void {
  if (message.kind === "query") {
    ready = ready.then(() => serve(message));
  } else if (message.kind === "page") {
    take(message.bytes);
  } else {
    const { reply } = message;
    if (reply !== undefined && pending?.failure === undefined) pending?.resolve(reply);
    else pending?.reject(pending.failure?.reason ?? new SqlError("SQL_INVALID", "a read failed"));
    pending = undefined;
  }
}

/** A failure is reported after the call's last page, so that none reaches the next query. */
function take(page: Uint8Array): void {
  if (pending === undefined || pending.failure !== undefined) return;
  try {
    pending.onPage?.(page);
  } catch (reason) {
    pending.failure = { reason };
  }
}

async function serve(order: QueryOrder): Promise<void> {
  const reports = isLinux ? undefined : setInterval(reportMemory, sqlLimits.memoryCheckMs);
  try {
    tell({ kind: "answer", answer: await answerQuery(order, { engine, store }) });
  } catch (error) {
    const { reason, detail, kind } =
      error instanceof SqlError ? error : new SqlError("SQL_FAILED", String(error));
    tell({ kind: "refused", reason, detail, errorKind: kind });
  }
  clearInterval(reports);
  await engine.prepare();
}

function reportMemory(): void {
  tell({ kind: "memory", bytes: process.memoryUsage.rss() });
}

/** The entry of the catalog's process. It answers one query at a time. */
import { Worker } from "node:worker_threads";
import { yieldToNode } from "#sql";
import { postgresLimits as limits } from "../limits.ts";
import { PostgresError } from "../postgres-error.ts";
import { Catalog } from "./catalog.ts";
import type { CatalogOrder, FromCatalog } from "./messages.ts";

const tell = (message: FromCatalog): void => void process.send?.(message);
/** A query blocks this thread, so another ends the process if the node cannot. */
const watchdog = `setInterval(() => {
  const isLarge = process.memoryUsage.rss() > ${limits.catalogMemoryBytesMax};
  if (isLarge || process.ppid !== ${process.ppid}) process.kill(process.pid, "SIGKILL");
}, 1000)`;

new Worker(watchdog, { eval: true, execArgv: [] }).unref();
// `bin/guard.js` unrefs the IPC channel, which would let this process exit.
process.channel?.ref();
yieldToNode();
try {
  const catalog = await Catalog.open();
  process.on("message", (order: CatalogOrder) => void catalog.answer(order).then(tell, refuse));
  tell({ kind: "ready" });
} catch (error) {
  refuse(error);
}

function refuse(error: unknown): void {
  const isBroken = !(error instanceof PostgresError);
  const { sqlState, message, details } = isBroken
    ? new PostgresError("systemError", `the catalog has failed: ${String(error)}`)
    : error;
  tell({ kind: "refused", sqlState, message, hint: details.hint, isBroken });
}

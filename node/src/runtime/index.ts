/**
 * The wiring of a running node: opens the ports, starts the validator, the cluster's thread and
 * the APIs, records metrics, and stops it all.
 */
export type { ThreadWorld } from "./cluster/run-thread.ts";
export { explainStart } from "./explain-start.ts";
export { createMetricsServer } from "./metrics/metrics-server.ts";
export { createMetrics } from "./metrics/metrics.ts";
export type { StartOptions } from "./start.ts";
export { runThread } from "./cluster/run-thread.ts";
export { start } from "./start.ts";

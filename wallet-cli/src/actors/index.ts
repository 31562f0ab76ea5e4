/**
 * Durable actors over etcd's API alone. A client writes messages into mailboxes; a worker owns
 * buckets of actors under a lease, and ends each message with one fenced transaction.
 */
export { ActorClient } from "./client.ts";
export { Layout } from "./layout.ts";
export { ops, Store, writtenAt } from "./store.ts";
export type * from "./types.ts";
export { ActorWorker } from "./worker.ts";

/**
 * Durable actors over etcd's API alone. A client writes messages into mailboxes; a worker owns
 * buckets of actors under a lease, and ends each message with one fenced transaction.
 */
export { runBucket } from "./bucket.ts";
export { ActorClient } from "./client.ts";
export { Layout } from "./layout.ts";
export { registrationOf, Roster } from "./roster.ts";
export { ops, Store, writtenAt } from "./store.ts";
export { interrupted, Suspects } from "./suspects.ts";
export type { Actor, ActorReference, ActorType, DeadLetter, WorkerOptions } from "./types.ts";
export { ActorWorker } from "./worker.ts";

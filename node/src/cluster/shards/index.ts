/**
 * The replicated state that makes unified shards one key space. Pure; its drivers are in
 * `federation/replication/shards`, and the shard map is in `cluster/replicas`.
 */
export { reservationEnded, type Reservations } from "./reservations.ts";
export { ShardMachine } from "./shard-machine.ts";
export type { ShardTopic } from "./shard-part.ts";

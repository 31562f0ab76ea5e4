/** A validator that is a whole cluster: chain, data and the sign record's group under faults. */
export { runFailoverSeed, type FailoverFault } from "./run-failover-seed.ts";

/** The steps of the rollup's commands, for the client library. Slow to load: import on demand. */
export { deposit } from "./deposit.ts";
export { exitAll } from "./exit.ts";
export { FollowedRollup } from "./followed-rollup.ts";
export type { RollupPerson } from "./person.ts";
export { sendOperation } from "./send-operation.ts";
export type { Sent } from "./sent.ts";
export { holdingsOf } from "./show.ts";
export { operationStatus, sequencerStatus } from "./status.ts";

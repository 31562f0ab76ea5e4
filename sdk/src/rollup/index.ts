/** The steps of the rollup's operations. Slow to load: import it on demand. */
export { amountIn, textOf } from "./coins.ts";
export { deposit, maxDeposit } from "./deposit.ts";
export { exitAll } from "./exit.ts";
export { chosenId, FollowedRollup, queryOf } from "./followed-rollup.ts";
export { holdingsOf, holdingsText, olderHoldings, olderText, type Holdings } from "./holdings.ts";
export { holderOf, refuseRollupRecipient } from "./pay.ts";
export type { RollupPerson } from "./person.ts";
export { maxOperation, sendOperation, type OperationPlan } from "./send-operation.ts";
export { answerOperation, type Sent } from "./sent.ts";
export { SequencerClient, unlessMissing } from "./sequencer-client.ts";
export { operationStatus, sequencerStatus } from "./status.ts";
export { Waiting } from "./waiting.ts";

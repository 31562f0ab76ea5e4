/** The steps of private payments. Slow to load: import it on demand. */
export { buildSplit } from "./build-split.ts";
export { amountMaxOf, stepsOf } from "./choose-notes.ts";
export { proveDeposit } from "./deposit.ts";
export {
  historyOf,
  type ShieldedHistory,
  type ShieldedNote,
  type ShieldedPayment,
} from "./history.ts";
export { holdingsOf, type Holdings } from "./holdings.ts";
export { memoOf } from "./memo.ts";
export { explainMerge, mergeAll, planFor, sendPlanned, type Payment, type Plan } from "./pay.ts";
export { decoyPayment, provePayment } from "./pay-across.ts";
export type { ShieldedPerson } from "./person.ts";
export { createReceipt, verifyReceipt } from "./receipts.ts";
export { emptyScan, scanOn, type Reader, type Scan } from "./scan.ts";
export { provingKeyOf } from "./prove.ts";
export { openPool, syncScan, type Synced } from "./sync.ts";

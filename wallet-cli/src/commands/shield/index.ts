/** The steps of private payments, for the client library. Slow to load: import it on demand. */
export { proveDeposit } from "./deposit.ts";
export { mergeAll, planFor, sendPlanned, type Payment } from "./pay.ts";
export type { ShieldedPerson } from "./person.ts";
export { balanceOf } from "./scan.ts";
export { memoOf } from "./send.ts";
export { syncScan } from "./sync.ts";

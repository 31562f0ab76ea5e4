/** What every call shares: its context, its errors, and the check for leaked secrets. */
export { CommandError, usage } from "./command-error.ts";
export type { KeyReference, Prover } from "./prover.ts";
export { durations, quantityFrom } from "./quantity.ts";
export { refuseSecrets, secretTyped, type Place } from "./refuse-secrets.ts";
export { sayingStages, type See } from "./stages.ts";
export { timeoutMsFrom } from "./timeout.ts";
export {
  contextOf,
  spelled,
  type CallContext,
  type CallOptions,
  type Output,
  type Party,
} from "./call-context.ts";
export { partyOf } from "./party-of.ts";

/** Private contracts: a state that only its parties can read, changed by proofs. */
export { fetchInstance, fieldNamesOf, readState, fetchInstances } from "./party.ts";
export { publishKeyAction, createAction, stateSizeOf } from "./create.ts";
export { proveCall } from "./prove-call.ts";

/** An action is what one transaction does, whether the CLI, a page or a program sends it. */
export type { Sending, Work as Action } from "#tx";
export { anyOf, attributeIn, coinOf, coinToWire } from "./action.ts";
export { callerOf, type Caller, assertOwnBehalf } from "./caller.ts";
export { explainError, explainRefusal } from "./explain.ts";
export { nativeCall, nativeCallWords } from "./native-calls.ts";
export { addressOf, idOf, maxAmount, type Id } from "./send-action.ts";

/** Cross-cluster transactions: steps, the encrypted submission, and its outcome. */
export {
  answerState,
  answerText,
  awaitOutcome,
  outcome,
  type Awaited,
  type Transaction,
} from "./outcome.ts";
export { feesOf, idIn } from "./fees.ts";
export { readsIn, unreadableIn, type Read, type Reader } from "./reads.ts";
export { readStep, stepsFromText, txnFromSteps, Words, type Step } from "./steps.ts";
export { anyFromSubmission, createSubmission, type Asked, type Submission } from "./submission.ts";

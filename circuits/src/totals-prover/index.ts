/** Proves the steps of a total, with the native prover or in WebAssembly. Node.js only. */
export { buildTotalsProver, findTotalsProver } from "./native.ts";
export { proveSteps, type ProvingProgress, type StepOptions } from "./prove-steps.ts";
export { writeWhole } from "./write-whole.ts";

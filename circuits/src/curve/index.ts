/** What makes BN254 quicker than ffjavascript has it: for those who prove, check or scan. */
export { loadPairHash } from "./pair-hash.ts";
export { quickenFields } from "./quicken-fields.ts";

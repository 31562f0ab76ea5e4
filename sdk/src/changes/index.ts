/** What a proposal would change, in words. */
export { changeWords, type ChangeWords } from "./changes.ts";
export { fieldWords } from "./fields.ts";

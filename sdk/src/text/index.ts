/** Parses and formats amounts and addresses. It never queries a chain. */
export {
  addressFromText,
  bech32FromAddress,
  hasAddressShape,
  hexFromAddress,
  isAddressLike,
} from "./address.ts";
export {
  amountFromText,
  amountsFromText,
  bothFromAmount,
  displayFromAmount,
  type Amount,
  type Unit,
} from "./amount.ts";
export { asSpreadsheetText, csvCell, reinterpreted } from "./csv-cell.ts";
export { paragraphs, plain, withoutControls } from "./plain.ts";
export { RenderError, type RenderErrorCode } from "./render-error.ts";
export type { Result } from "./result.ts";
export { assertAmount, pyr } from "./pyr.ts";

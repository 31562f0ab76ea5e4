const month = "(?:jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)[a-z]*";
/** Also matches after leading apostrophes, so that the escaping is reversible. */
export const reinterpreted = new RegExp(
  `^'*(?:\\t|\\s*(?:[-=+@#＝＋－＠]|[$€£(.,]?\\d|${month}[-/ .]*\\d|(?:true|false)\\s*$))`,
  "i",
);

/** Puts an apostrophe before what a spreadsheet would take for a formula, a number or a date. */
export function asSpreadsheetText(cell: string): string {
  return reinterpreted.test(cell) ? `'${cell}` : cell;
}

/** A text as a CSV cell (RFC 4180), quoted also if it holds other locales' separators. */
export function csvCell(text: string): string {
  const cell = asSpreadsheetText(text);
  return /[",;\t\r\n]|^\s|\s$|^$/.test(cell) ? `"${cell.replaceAll('"', '""')}"` : cell;
}

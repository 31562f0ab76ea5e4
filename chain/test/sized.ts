/** Tests that take long have a short form. `npm run soak -- long` runs their long form. */
export const isLong = process.env["PYRALOG_LONG"] === "1";

export function sized<Value>(forms: { readonly short: Value; readonly long: Value }): Value {
  return isLong ? forms.long : forms.short;
}

/**
 * The types of tables' columns, and how a record's JSON fields become their values. Strict tables,
 * indexes and SQL all convert through `valueFromJson`, so they cannot disagree. It has no state.
 */
export { columnTypeNames, parseColumnType, type ColumnType } from "./column-type.ts";
export { valueFromJson, valueFromText } from "./column-value.ts";
export { JsonSpans, type Span } from "./json-spans.ts";
export { tableLimits } from "./limits.ts";
export { RecordFields } from "./record-fields.ts";
export { sortKeyFromLiteral, sortKeyFromValue } from "./sort-key.ts";

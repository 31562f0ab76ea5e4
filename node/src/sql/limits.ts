export const sqlLimits = {
  queryBytesMax: 64 * 1024,
  /** Different prefixes in one query. */
  prefixesMax: 32,
  /** Per prefix. Beyond it, only the fields that the query names are columns. */
  fieldsMax: 1000,
  /** Per result; the rest are only counted. */
  warningsMax: 50,
  /** How often the memory of a query's process is measured. */
  memoryCheckMs: 10,
  /** Bounded, because a status message travels in a header. */
  errorCharactersMax: 800,
} as const;

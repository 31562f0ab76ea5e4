export const sqlLimits = {
  queryBytesMax: 64 * 1024,
  parametersMax: 10_000,
  /** All parameters of a query together. */
  parameterBytesMax: 1024 * 1024,
  /** Different prefixes and tables in one query. */
  prefixesMax: 32,
  /** Per prefix. Beyond it, only the fields that the query names are columns. */
  fieldsMax: 1000,
  /** Per result; the rest are only counted. */
  warningsMax: 50,
  /** How often the memory of a query's process is measured. */
  memoryCheckMs: 10,
  /** An idle query process ends after this time. */
  idleMs: 5 * 60_000,
  /** A process that a query leaves with more resident memory is replaced. */
  idleBytesMax: 256 * 1024 * 1024,
  /** Key ranges and index lookups for one table. A condition that needs more does not narrow. */
  alternativesMax: 5000,
  /** A text of more characters in a condition does not narrow. */
  boundLengthMax: 2048,
  /** More key ranges in another shard are read as one. */
  remoteRangesMax: 256,
  /** A query that finds more records through indexes scans instead. */
  indexRecordsMax: 100_000,
  /** The records that one summary of `records()` covers; a write makes them be read again. */
  summaryRecords: 1000,
  /** The summaries of all prefixes; those used longest ago are dropped. */
  summaryBytesMax: 16 * 1024 * 1024,
  /** Bounded, because a status message travels in a header. */
  errorCharactersMax: 800,
} as const;

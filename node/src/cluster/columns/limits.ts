export const tableLimits = {
  tablesMax: 1000,
  /** All definitions together: one message copies them to a shard. */
  catalogBytesMax: 512 * 1024,
  /** Per table. */
  columnsMax: 500,
  /** Over all tables that hold one key, since a write updates each. */
  indexesMax: 16,
  /** Likewise, since a write is checked against each. */
  strictTablesMax: 4,
  /** For a table or a column, as in PostgreSQL. */
  nameBytesMax: 63,
  prefixBytesMax: 1024,
  decimalDigitsMax: 38,
  /** A value that nests deeper does not count as JSON. */
  jsonDepthMax: 500,
  /** An index keeps this much of a text; longer ones are told apart by reading the records. */
  indexedBytesMax: 256,
  /** One log entry of an index's build, and one page of its reads. */
  batchKeysMax: 512,
  batchBytesMax: 192 * 1024,
  conditionsMax: 32,
  /** For this long a search delays the removal of compacted versions that it reads. */
  findRetainsMsMax: 30_000,
} as const;

/**
 * What cluster and validator share of storage: segment logs, checksummed records and key
 * encodings, over the Disk and Table ports. The simulator runs it unchanged.
 */
export { bytesKey, numberAt, numberKey } from "./keys.ts";
export { storageLimits } from "./limits.ts";
export { RecordTable, type RecordEntry } from "./record-table.ts";
export { SegmentLog, type LogRecord, type SegmentLogOptions } from "./segment-log.ts";
export { StorageError, storageError } from "./storage-error.ts";

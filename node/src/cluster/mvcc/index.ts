/** The multi-version key-value store with etcd 3.6's semantics. Pure: no I/O and no clock. */
export { Alarms, alarmType, isGrowing } from "./alarms.ts";
export {
  checkDeleteRangeRequest,
  checkName,
  checkProposal,
  checkPutRequest,
  checkRangeRequest,
  checkRequestBytes,
  checkTxnInSteps,
  checkTxnRequest,
  checkWatchRequest,
  requestLimits,
} from "./check-request.ts";
export { holds, holdsBefore } from "./compare.ts";
export { ClusterError, clusterErrorCodes, type ClusterErrorCode } from "./errors.ts";
export { hashVersions, type KvHash } from "./hash-versions.ts";
export type { KeyHistory, Version } from "./key-history.ts";
export {
  endless,
  isInside,
  isSingle,
  keyRange,
  keysOfRange,
  nameFromSpan,
  spanFromName,
  type KeyRange,
} from "./key-range.ts";
export {
  checkPut,
  checkPutInside,
  deleteInSteps,
  deleteKey,
  deleteRange,
  put,
  type Keyspace,
} from "./key-values.ts";
export { LeaseClock } from "./lease-clock.ts";
export {
  decodeLogEntry,
  featureLevel,
  firstRelease,
  releaseLevel,
  storedRules,
} from "./log-entry.ts";
export {
  endedLeaseNote,
  leaseFromNoteKey,
  Lessor,
  sharingOf,
  unsharedLease,
  type Lease,
  type LeaseKeys,
} from "./lessor.ts";
export { Notes, type MachineStore } from "./machine-store.ts";
export type { Answer, AuthResponse, Outcome } from "./outcome.ts";
export { cacheBytesDefault, PageCache } from "./pages/page-cache.ts";
export { RangeUnion } from "./range-union.ts";
export {
  checkRevision,
  createRead,
  isFiltered,
  rangeResponse,
  recordsOf,
  responseOf,
  withoutValue,
} from "./read-range.ts";
export type { Reply } from "./replies.ts";
export { createSavedFilter } from "./saved-entries.ts";
export { DeferredAnswer, SnapshotReads } from "./snapshot-reads.ts";
export { sortInSteps } from "./sort-in-steps.ts";
export { SortedEntries } from "./sorted-entries.ts";
export { authorOf, leaseAuthor, type Author } from "./store/author.ts";
export { StoredRecord } from "./stored-record.ts";
export { rangeUnder, sortable, StoredMap } from "./stored-map/stored-map.ts";
export {
  changeLogKeys,
  featureLevelKey,
  historyLetter,
  keyspaceKeys,
  kindOfEntry,
  loadedRanges,
  noteFromKey,
  noteKey,
  outsideKey,
  primaryRange,
  replicaKeyPrefix,
  secondaryLetter,
  stateKey,
  tableKeyBytesMax,
  versionKey,
  type TableRange,
} from "./table-keys.ts";
export { decodeState, encodeState, gapEnd, type TableState } from "./table-state.ts";
export { firstTouched, touchedKeys, writtenRanges } from "./touched-keys.ts";
export { isReadOnly, transact } from "./transaction.ts";
export type { CommittedValues } from "./version-blocks.ts";
export { joined, joinUnsaved, nothingUnsaved, type UnsavedIndex } from "./version-index.ts";
export { recordsIn, spanOf, type Place, type Row, type Written } from "./version-records.ts";
export type { StorageOptions, VersionStorage } from "./version-storage.ts";
export { keysPerStep, Versions, type Numbering, type VersionObserver } from "./versions.ts";
export { Watches, type WatchBatch, type Watcher } from "./watches.ts";

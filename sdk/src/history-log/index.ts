/**
 * A cluster's tamper-evident history: its entries, proofs of them, and the audit. The calls reach
 * the cluster through a `HistoryPort`, so they run over gRPC and in a page alike.
 */
export { auditHistory, type Audit, type AuditOptions } from "./audit.ts";
export { authorOf, changeFrom, type Change } from "./change.ts";
export { changesOf, headOfProof, proveChange, type KnownHead } from "./changes.ts";
export { findingsKept, type Finding } from "./findings.ts";
export { enableHistory, eraseHistory, type Erased } from "./manage.ts";
export { fetchLog, historyMethods, type HistoryPort } from "./port.ts";

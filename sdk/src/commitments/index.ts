/** Data commitments: snapshots on disk, and proofs of their records. Node only. */
export { claimJson, countAt, hexAt, hexOf } from "./claim.ts";
export { publishCommitment, type Selection } from "./commit.ts";
export { proofFrom, proofJson } from "./proof-file.ts";
export { chosen, createProof, type Choice } from "./prove.ts";
export { fetchPublished } from "./published.ts";
export { RecordFile } from "./record-file.ts";
export { createDraft, listSnapshots, removeDraft, syncFolder, type Snapshot } from "./snapshots.ts";
export { readPath } from "./tree-file.ts";
export { checkProof } from "./verify.ts";

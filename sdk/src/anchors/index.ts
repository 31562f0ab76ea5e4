/** History logs and their anchors on the chain: anchored proofs and audits, and public breaks. */
export { auditAnchored, proveAnchored, type AnchoredAudit } from "./anchored.ts";
export { planBreak, planLoss } from "./break.ts";
export {
  anchoredLogFrom,
  openAnchors,
  type Anchor,
  type AnchoredLog,
  type Anchors,
  type HistoryBreak,
  type VerifiedChange,
} from "./calls.ts";
export { clustersOf, findAnchored, headOf, type Anchored } from "./queries.ts";
export { verifyChange } from "./verify.ts";

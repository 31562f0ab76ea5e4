/** Checks the proof of a total against the chain, also in a browser. `total-proving` makes one. */
export {
  commitmentOf,
  fetchPublished,
  listTotalCommitments,
  publishedOf,
  type PublishedTotal,
  type TotalCommitment,
} from "./commitments.ts";
export { verifyTotal, type VerifiedTotal, type VerifyTotalOptions } from "./verify.ts";

/** Registered circuits, their signals and proofs, and bounties. */
export {
  canonicalKey,
  type Proof,
  type SnarkjsProof,
  checkedKey,
  type Proving,
  proofFromJson,
} from "./snarkjs-json.ts";
export {
  inOrder,
  type Values,
  sizesOf,
  named,
  withFixed,
  valuesFrom,
  valuesOf,
} from "./signals.ts";
export {
  type Bounty,
  type BountyPart,
  type BountyRequest,
  requestFrom,
  fetchBounty,
  requestAction,
  registerAction,
} from "./bounties.ts";
export {
  fetchCircuit,
  fetchRequest,
  fetchRequests,
  fetchCircuits,
  fetchRegisterFee,
  ask,
} from "./queries.ts";
export {
  agreeingParts,
  inputFor,
  claimAction,
  matchPart,
  fetchJob,
  taskOf,
  type Job,
  type Claim,
} from "./claim.ts";

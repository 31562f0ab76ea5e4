/**
 * Proof of work without miners, after Hashcash: stamps that pay for one request, and one-time work
 * that pays for an identity. It runs in browsers too.
 */
export { StampGate, type StampFault, type StampPolicy } from "./gate.ts";
export { identityBitsMax, identitySubject } from "./identity.ts";
export { WorkQueue } from "./queue.ts";
export {
  demandFromJson,
  requestDigest,
  solveStamp,
  stampBitsMax,
  stampHeader,
  stampStatus,
  type Demand,
  type Stamp,
  type StampedRequest,
} from "./stamp.ts";
export { solveWork, workBits, type Search } from "./work.ts";

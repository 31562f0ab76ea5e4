/** Encrypts, moves and restores the replicas of storage deals. Node only. */
export { acceptReplica, fetchOffer } from "./accept.ts";
export { checkOffer, offerReplica, scheduleOf } from "./offer.ts";
export { restoreReplica } from "./restore.ts";
export { assertPublishable, deleteLeftovers } from "./transfer.ts";

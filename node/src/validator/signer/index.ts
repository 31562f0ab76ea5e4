/**
 * Signs proposals and votes, each only after its sign record is on disk.
 */
export { signRecordIn, SignStore } from "./sign-store.ts";
export { Signer } from "./signer.ts";

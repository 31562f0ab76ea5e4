/** Groth16 verification keys: reading, validation and identity. Pure, so the chain can use it. */
export { isDevelopmentKey, keyIdOf } from "./identity.ts";
export { KeyError, type KeyErrorCode } from "./key-error.ts";
export {
  hasPointAtInfinity,
  keyFromFile,
  keyFromJson,
  type VerificationKey,
} from "./verification-key.ts";

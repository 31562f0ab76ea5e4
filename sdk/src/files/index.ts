/** Reads a user's files: text, JSON, passwords and key files. Node only. */
export {
  assertNoRepeats,
  fieldsOf,
  isObject,
  parseJson,
  readInputFile,
  type Fields,
} from "./json-input.ts";
export { asRecord, decryptKey, keyJson, type SecretPart } from "./key-file.ts";
export { firstLineOf, newPasswordFromFile, readFrom } from "./password-file.ts";
export { readTextFile } from "./read-text-file.ts";
export { deriveScrypt, encryptedKeyFrom, fileInvalid } from "./secret-storage.ts";

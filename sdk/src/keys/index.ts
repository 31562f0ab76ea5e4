/** BIP-39 mnemonics, their accounts, and the libraries that sign and encrypt. */
export {
  accountFromPhrase,
  accountFromSecretKey,
  createPhrase,
  phrasePath,
  secretKeyFromHex,
  type Account,
  type Phrase,
  type WordCount,
} from "./account.ts";
export { KeystoreError, type KeystoreErrorCode } from "./keystore-error.ts";
export { loadCrypto } from "./load-crypto.ts";
export { loadNoteCipher } from "./load-note-cipher.ts";
export type { PublicPart, StoredKey } from "./stored-key.ts";
export { holdsPhrase, keyLikeTextsIn } from "./typed-secrets.ts";

/**
 * The shielded pool's pure primitives: notes, their tree, and the statement that a transfer proves.
 */
export {
  addressFromBytes,
  amountDisclosed,
  bytesFromAddress,
  memoForCluster,
} from "./cluster-payment.ts";
export { contextOf, type TransferContext } from "./context.ts";
export { bytesFromField, fieldFromBytes, fieldOrder, isFieldElement } from "./field.ts";
export {
  commitmentsOf,
  faultOf,
  nullifiersOf,
  publicInputsOf,
  type JoinSplit,
  type MadeNote,
  type SpentNote,
} from "./join-split.ts";
export {
  assetOfCoin,
  commitmentOf,
  nullifierOf,
  ownerOf,
  spendPublicOf,
  type NoteOpening,
  type OwnerSecrets,
} from "./note.ts";
export {
  addressOf,
  keysFromSecret,
  type ShieldedAddress,
  type ShieldedKeys,
  type ViewingKey,
} from "./keys.ts";
export {
  createNativeNoteCipher,
  createPortableNoteCipher,
  type NativeNoteSodium,
  type NoteCipher,
  type PortableNoteSodium,
} from "./note-cipher.ts";
export { NotesError, type NotesErrorCode } from "./notes-error.ts";
export {
  ciphertextBytes,
  memoBytesMax,
  openReceived,
  openSent,
  sealOutput,
  type OpenedNote,
  type Output,
  type SentNote,
} from "./output.ts";
export { appendWithPaths, pathsOf, type KeptPath, type OwnPaths } from "./own-paths.ts";
export { checkReceipt, type Receipt } from "./receipt.ts";
export {
  addressFromText,
  isShieldedAddressLike,
  receiptFromText,
  textFromAddress,
  textFromReceipt,
  textFromViewingKey,
  viewingKeyFromText,
} from "./spelling.ts";
export {
  appendLeaves,
  decodeFrontier,
  emptyFrontier,
  emptyRoot,
  encodeFrontier,
  rootOf,
  rootOfPath,
  treeDepth,
  type Frontier,
  type PairHash,
} from "./tree.ts";
export * as shieldedWires from "#wires";

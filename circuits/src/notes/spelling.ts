/** Text encodings of shielded addresses, viewing keys and receipts: bech32m (BIP-350). */
import { bech32m } from "@scure/base";
import { bigEndian, concatBytes, fromBigEndian } from "@pyralog/chain/base";
import { bytesFromAddress } from "./cluster-payment.ts";
import { bytesFromField, fieldFromBytes } from "./field.ts";
import type { ShieldedAddress, ViewingKey } from "./keys.ts";
import { NotesError, type NotesErrorCode } from "./notes-error.ts";
import type { Receipt } from "./receipt.ts";

const charactersMax = 512;

interface Kind {
  /** Appended to the chain's bech32 prefix. */
  readonly name: string;
  readonly bytes: number;
  readonly error: NotesErrorCode;
  readonly words: string;
}

const addressKind: Kind = {
  name: "shield",
  bytes: 64,
  error: "SHIELDED_ADDRESS_INVALID",
  words: "shielded address",
};
const viewingKeyKind: Kind = {
  name: "view",
  bytes: 128,
  error: "VIEWING_KEY_INVALID",
  words: "viewing key",
};
const receiptKind: Kind = {
  name: "receipt",
  bytes: 104,
  error: "RECEIPT_INVALID",
  words: "receipt",
};

/** `prefix` is what the chain's public addresses begin with. */
export function textFromAddress(address: ShieldedAddress, prefix: string): string {
  return textFrom(addressKind, { bytes: bytesFromAddress(address), prefix });
}

/** @throws NotesError `SHIELDED_ADDRESS_INVALID` */
export function addressFromText(text: string, prefix: string): ShieldedAddress {
  const bytes = bytesFrom(addressKind, { text, prefix });
  return { owner: elementAt(addressKind, bytes), encryptionKey: bytes.slice(32) };
}

export function isShieldedAddressLike(text: string): boolean {
  return /^[a-z0-9]+shield1/i.test(text);
}

export function textFromViewingKey(key: ViewingKey, prefix: string): string {
  const elements = [bytesFromField(key.owner), bytesFromField(key.nullifyingKey)];
  const bytes = concatBytes([...elements, key.incomingKey, key.outgoingKey]);
  return textFrom(viewingKeyKind, { bytes, prefix });
}

/** @throws NotesError `VIEWING_KEY_INVALID` */
export function viewingKeyFromText(text: string, prefix: string): ViewingKey {
  const bytes = bytesFrom(viewingKeyKind, { text, prefix });
  return {
    owner: elementAt(viewingKeyKind, bytes),
    nullifyingKey: elementAt(viewingKeyKind, bytes.subarray(32)),
    incomingKey: bytes.slice(64, 96),
    outgoingKey: bytes.slice(96),
  };
}

export function textFromReceipt(receipt: Receipt, prefix: string): string {
  const { position, ephemeralSecret, to } = receipt;
  const place = bigEndian(position, 8);
  const bytes = [place, ephemeralSecret, to.encryptionKey, bytesFromField(to.owner)];
  return textFrom(receiptKind, { bytes: concatBytes(bytes), prefix });
}

/** @throws NotesError `RECEIPT_INVALID` */
export function receiptFromText(text: string, prefix: string): Receipt {
  const bytes = bytesFrom(receiptKind, { text, prefix });
  return {
    position: fromBigEndian(bytes.subarray(0, 8)),
    ephemeralSecret: bytes.slice(8, 40),
    to: { encryptionKey: bytes.slice(40, 72), owner: elementAt(receiptKind, bytes.subarray(72)) },
  };
}

function textFrom(
  kind: Kind,
  { bytes, prefix }: { readonly bytes: Uint8Array; readonly prefix: string },
): string {
  return bech32m.encode(`${prefix}${kind.name}`, bech32m.toWords(bytes), charactersMax);
}

function bytesFrom(
  kind: Kind,
  { text, prefix }: { readonly text: string; readonly prefix: string },
): Uint8Array {
  const decoded = bech32m.decodeUnsafe(text.trim(), charactersMax);
  const bytes = decoded === undefined ? undefined : bech32m.fromWordsUnsafe(decoded.words);
  const begins = `${prefix}${kind.name}`;
  if (decoded === undefined || bytes === undefined) {
    throw invalid(kind, `this is no ${kind.words}, or has a typing error; it begins ${begins}1`);
  }
  if (decoded.prefix !== begins || bytes.length !== kind.bytes) {
    const found = decoded.prefix.slice(0, 40);
    throw invalid(kind, `a ${kind.words} of this chain begins ${begins}1, not ${found}1`);
  }
  return Uint8Array.from(bytes);
}

function elementAt(kind: Kind, bytes: Uint8Array): bigint {
  const element = fieldFromBytes(bytes.subarray(0, 32));
  if (element === undefined) throw invalid(kind, `nobody can have made this ${kind.words}`);
  return element;
}

function invalid({ error }: Kind, message: string): NotesError {
  return new NotesError({ code: error, message });
}

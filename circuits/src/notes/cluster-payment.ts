/** The note that pays a cluster in a cross-cluster transaction, and how the cluster checks it. */
import { bech32 } from "@scure/base";
import { concatBytes, equalBytes, fromBigEndian } from "@pyralog/chain/base";
import { bytesFromField, fieldFromBytes } from "./field.ts";
import type { ShieldedAddress } from "./keys.ts";
import type { NoteCipher } from "./note-cipher.ts";
import { assetOfCoin } from "./note.ts";
import { openWithSecret } from "./output.ts";

const memoHead = "for data at ";
const keyBytes = 32;

/** The memo names the cluster, or two clusters with one payee would each count the same note. */
export function memoForCluster(operator: string): string {
  return memoHead + operator;
}

export function bytesFromAddress({ owner, encryptionKey }: ShieldedAddress): Uint8Array {
  return concatBytes([bytesFromField(owner), encryptionKey]);
}

/** Returns undefined if the bytes are no shielded address. */
export function addressFromBytes(bytes: Uint8Array): ShieldedAddress | undefined {
  const owner = fieldFromBytes(bytes.subarray(0, keyBytes));
  if (owner === undefined || bytes.length !== 2 * keyBytes) return undefined;
  return { owner, encryptionKey: bytes.slice(keyBytes) };
}

/**
 * The amount that the outputs pay to the disclosed payee for this cluster, if any. The note is
 * decrypted with the key that the payee will derive, and must match its commitment, so the payee
 * can find and spend it.
 */
export function amountDisclosed(
  disclosure: { readonly payee: Uint8Array; readonly ephemeralSecret: Uint8Array },
  against: {
    readonly outputs: readonly {
      readonly commitment: Uint8Array;
      readonly ciphertext: Uint8Array;
    }[];
    /** The address of the cluster's operator. */
    readonly cluster: Uint8Array;
    readonly cipher: NoteCipher;
  },
): bigint | undefined {
  const { outputs, cluster, cipher } = against;
  const { payee, ephemeralSecret } = disclosure;
  const to = addressFromBytes(payee);
  if (to === undefined || ephemeralSecret.length !== keyBytes) return undefined;
  const by = { to, ephemeralSecret, cipher, asset: assetOfCoin };
  return outputs
    .map((output) =>
      openWithSecret({ ...output, commitment: fromBigEndian(output.commitment) }, by),
    )
    .find((note) => note !== undefined && names(note.memo, cluster))?.amount;
}

function names(memo: string, cluster: Uint8Array): boolean {
  if (!memo.startsWith(memoHead)) return false;
  const decoded = bech32.decodeUnsafe(memo.slice(memoHead.length));
  const bytes = decoded ? bech32.fromWordsUnsafe(decoded.words) : undefined;
  return bytes !== undefined && equalBytes(bytes, cluster);
}

import { sha256 } from "@noble/hashes/sha2.js";
import { bigEndian, bytesFromText, concatBytes, fromBigEndian } from "@pyralog/chain/base";

const statement = bytesFromText("pyralog.shielded.v1");
const boundStatement = bytesFromText("pyralog.across.v1");

/** The transaction data that a proof is bound to. Changing any of it invalidates the proof. */
export interface TransferContext {
  readonly chainId: string;
  /** The transaction signer's 20-byte address. */
  readonly sender: Uint8Array;
  /** The recipient of a withdrawal; empty if nothing leaves the pool. */
  readonly receiver: Uint8Array;
  readonly ciphertexts: readonly Uint8Array[];
  /** The hash of the cross-cluster transaction that the payment is part of, if any. */
  readonly binding?: Uint8Array | undefined;
}

/** 31 bytes of a hash, so that every context is a field element. */
export function contextOf(context: TransferContext): bigint {
  const { chainId, sender, receiver, ciphertexts, binding } = context;
  const head = binding === undefined ? [statement] : [boundStatement, binding];
  const fields = [...head, bytesFromText(chainId), sender, receiver, ...ciphertexts];
  const hash = sha256(
    concatBytes(fields.flatMap((field) => [bigEndian(BigInt(field.length), 4), field])),
  );
  return fromBigEndian(hash.subarray(1));
}

/** A leaf of a STARK rollup: the balance in limbs, and a tag that commits to the other fields. */
import { bigEndian, bytesFromText, concatBytes, fromBigEndian } from "@pyralog/chain/base";
import { sha256 } from "@pyralog/chain/crypto";
import { isFieldElement } from "#notes";
import { digestFrom, hashLeaf, isDigest, limbsOf, rootOfPath, starkDepth } from "#stark";
import type { Account, AccountProof } from "./account.ts";
import { amountEnd, isBelow, leavesMax, nonceEnd, ownerBytes } from "./limits.ts";

/** What a proof's statement shows of an account. */
export type AccountHeader = Omit<Account, "balance">;

export const headerBytes = ownerBytes + 32 + 8 + 32;

const tagPrefix = bytesFromText("pyralog.rollup.stark.leaf.v1");

export function starkLeafOf(account: Account | undefined): bigint {
  return hashLeaf(tagOf(account), limbsOf(account?.balance ?? 0n));
}

/** An unused leaf has the tag 0. */
export function tagOf(header: AccountHeader | undefined): bigint {
  if (header === undefined) return 0n;
  return digestFrom(fromBigEndian(sha256(concatBytes([tagPrefix, encodeHeader(header)]))));
}

export function encodeHeader({ owner, keyHash, nonce, dataRoot }: AccountHeader): Uint8Array {
  return concatBytes([owner, bigEndian(keyHash, 32), bigEndian(nonce, 8), bigEndian(dataRoot, 32)]);
}

export function decodeHeader(bytes: Uint8Array): AccountHeader {
  let offset = ownerBytes;
  const next = (length: number): bigint =>
    fromBigEndian(bytes.subarray(offset, (offset += length)));
  const owner = Uint8Array.from(bytes.subarray(0, ownerBytes));
  return { owner, keyHash: next(32), nonce: next(8), dataRoot: next(32) };
}

/** Accepts any input: a number out of range would otherwise alias one in range. */
export function isAccountInStarkTree({ root, index, account, path }: AccountProof): boolean {
  const { owner, keyHash, balance, nonce, dataRoot } = account;
  if (!Number.isInteger(index) || index < 0 || index >= leavesMax) return false;
  if (owner.length !== ownerBytes || path.length !== starkDepth) return false;
  if (![keyHash, dataRoot].every(isFieldElement) || !path.every(isDigest)) return false;
  if (!isBelow(balance, amountEnd) || !isBelow(nonce, nonceEnd)) return false;
  return rootOfPath(starkLeafOf(account), { index, path }) === root;
}

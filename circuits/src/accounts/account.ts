/** A leaf of the account tree, and the check of its Merkle path. */
import { poseidon5 } from "poseidon-lite/poseidon5";
import { poseidon8 } from "poseidon-lite/poseidon8";
import { fromBigEndian } from "@pyralog/chain/base";
import { isFieldElement } from "#notes";
import { leavesMax, ownerBytes, pathLength, treeArity } from "./limits.ts";

export interface Account {
  /** The chain address that alone can set the key and force an exit, and that is paid. */
  readonly owner: Uint8Array;
  /** Zero if a transfer opened the account and its owner has not deposited yet. */
  readonly keyHash: bigint;
  readonly balance: bigint;
  /** The number of signed operations so far. */
  readonly nonce: bigint;
  /** The latest data commitment, or zero. */
  readonly dataRoot: bigint;
}

export interface AccountProof {
  readonly root: bigint;
  readonly index: number;
  readonly account: Account;
  /** Seven siblings for each level, left to right, from the leaf upwards. */
  readonly path: readonly bigint[];
}

/** Accepts any input: a number out of range would otherwise alias one in range. */
export function isAccountInTree({ root, index, account, path }: AccountProof): boolean {
  if (!Number.isInteger(index) || index < 0 || index >= leavesMax) return false;
  if (account.owner.length !== ownerBytes || path.length !== pathLength) return false;
  if (![...fieldsOf(account), ...path].every(isFieldElement)) return false;
  let [node, position] = [leafOf(account), index];
  for (let at = 0; at < pathLength; at += treeArity - 1) {
    const digit = position % treeArity;
    node = poseidon8(path.slice(at, at + treeArity - 1).toSpliced(digit, 0, node));
    position = (position - digit) / treeArity;
  }
  return node === root;
}

export function leafOf(account: Account | undefined): bigint {
  return poseidon5(fieldsOf(account));
}

/** In the circuit's order. An unused leaf is five zeros. */
export function fieldsOf(account: Account | undefined): bigint[] {
  if (account === undefined) return [0n, 0n, 0n, 0n, 0n];
  const { owner, keyHash, balance, nonce, dataRoot } = account;
  return [fieldFromOwner(owner), keyHash, balance, nonce, dataRoot];
}

/** The bit above the address distinguishes the zero address from an unused leaf. */
export function fieldFromOwner(owner: Uint8Array): bigint {
  return (1n << 160n) | fromBigEndian(owner);
}

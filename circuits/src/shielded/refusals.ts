import type { Refusal } from "@pyralog/chain/execution";

/**
 * - `TRANSFER_INVALID`: a message that is not made of two nullifiers, two outputs and a proof, each
 *   of its length and canonically encoded.
 * - `ANCHOR_UNKNOWN`: not a root of the tree, or expired.
 * - `NULLIFIER_SPENT`: one of the notes was spent before.
 * - `NULLIFIER_RESERVED`: one of the notes pays in a cross-cluster transaction that is pending.
 * - `GAS_WRONG`: a private transaction has another gas limit than all others.
 * - `FEE_WRONG`: its fee is not in the chain's coin alone.
 * - `POOL_CLOSED`: this chain has no key for proofs, or a vote has revoked it.
 * - `POOL_FULL`: the tree has no more leaves.
 * - `RECEIVER_INVALID`: an amount without a receiver, a receiver without an amount, or a module.
 * - `PARAMS_INVALID`: a parameter is out of range.
 */
export const shieldedRefusals = {
  TRANSFER_INVALID: shielded("TRANSFER_INVALID", { number: 2, text: "invalid transfer" }),
  ANCHOR_UNKNOWN: shielded("ANCHOR_UNKNOWN", {
    number: 3,
    text: "no recent root of the pool's tree: sync, and try again",
  }),
  NULLIFIER_SPENT: shielded("NULLIFIER_SPENT", { number: 4, text: "a note is spent already" }),
  GAS_WRONG: shielded("GAS_WRONG", { number: 5, text: "wrong gas limit" }),
  FEE_WRONG: shielded("FEE_WRONG", { number: 6, text: "wrong fee" }),
  POOL_CLOSED: shielded("POOL_CLOSED", {
    number: 7,
    text: "this chain has no key for proofs yet",
  }),
  POOL_FULL: shielded("POOL_FULL", { number: 8, text: "the pool's tree is full" }),
  RECEIVER_INVALID: shielded("RECEIVER_INVALID", { number: 9, text: "invalid receiver" }),
  PARAMS_INVALID: shielded("PARAMS_INVALID", { number: 10, text: "invalid parameters" }),
  NULLIFIER_RESERVED: shielded("NULLIFIER_RESERVED", { number: 11, text: "a note is reserved" }),
} as const;

function shielded(code: string, rest: { readonly number: number; readonly text: string }): Refusal {
  return { code, codespace: "shielded", ...rest };
}

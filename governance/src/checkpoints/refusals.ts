import type { Refusal } from "@pyralog/chain/execution";

/**
 * - `NOT_BONDED`: no bonded validator has this consensus address.
 * - `KEY_REGISTERED`: the validator has a BLS key already.
 * - `POSSESSION_INVALID`: the proof of possession does not verify for the key.
 * - `NO_CHECKPOINT`: there is none at that height, or it was pruned.
 * - `NOT_A_SIGNER`: the checkpoint's signer set holds no key of this validator.
 * - `SIGNATURE_UNNEEDED`: the validator has signed, or the checkpoint is certified.
 * - `SIGNATURE_INVALID`: the BLS signature does not verify.
 */
export const checkpointRefusals = {
  NOT_BONDED: own("NOT_BONDED", [2, "not a bonded validator"]),
  KEY_REGISTERED: own("KEY_REGISTERED", [3, "the validator has a BLS key already"]),
  POSSESSION_INVALID: own("POSSESSION_INVALID", [4, "invalid proof of possession"]),
  NO_CHECKPOINT: own("NO_CHECKPOINT", [5, "no checkpoint at this height"]),
  NOT_A_SIGNER: own("NOT_A_SIGNER", [6, "not a signer of this checkpoint"]),
  SIGNATURE_UNNEEDED: own("SIGNATURE_UNNEEDED", [7, "already signed or certified"]),
  SIGNATURE_INVALID: own("SIGNATURE_INVALID", [8, "invalid BLS signature"]),
} as const;

function own(code: string, [number, text]: readonly [number, string]): Refusal {
  return { code, codespace: "checkpoints", number, text };
}

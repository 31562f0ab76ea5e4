/** Why the module refuses a message. A false proof is `PROOF_INVALID`, of the codespace `proof`. */
import { TxError } from "@pyralog/chain/execution";

const refusals = {
  /** A field has the wrong length, spelling or range. */
  MESSAGE_INVALID: [2, "invalid message"],
  /** Oversized, malformed or weak. */
  KEY_INVALID: [3, "invalid verification key"],
  KEY_FOR_DEVELOPMENT: [4, "anybody can forge proofs under a development key: run a new setup"],
  FEE_TOO_LOW: [5, "the registration fee is higher than fee_max"],
  CIRCUIT_UNKNOWN: [6, "no such circuit"],
  /** Without it, anybody could copy a proof from the mempool and take the bounty. */
  PROVER_UNBOUND: [7, "a circuit needs a public input named prover to take requests"],
  REQUEST_UNKNOWN: [8, "no such request or part"],
  REQUEST_EXPIRED: [9, "the request has expired"],
  ALREADY_PROVED: [10, "another proof came first"],
  /** The coin's transfers are disabled. Payouts and refunds ignore that. */
  BOUNTIES_DISABLED: [11, "bounties are disabled while the coin cannot be sent"],
} as const;

export function refusal(code: keyof typeof refusals, detail?: string): TxError {
  const [number, text] = refusals[code];
  return new TxError({ code, codespace: "compute", number, text }, detail);
}

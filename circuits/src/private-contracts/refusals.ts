/** Why the module refuses a message. Numbers, proofs and circuit ids are checked by `compute`. */
import { TxError } from "@pyralog/chain/execution";

const refusals = {
  /** A field has the wrong length or count. */
  MESSAGE_INVALID: [2, "invalid message"],
  NOT_A_CONTRACT: [3, "the circuit's public signals are not those of a private contract"],
  INSTANCE_UNKNOWN: [4, "no such instance"],
  NOT_A_PARTY: [5, "only a party can create or call an instance"],
  /** A replay, or another call has landed first. */
  CALL_STALE: [6, "the call is stale: prove it again from the current state"],
} as const;

export function refusal(code: keyof typeof refusals, detail?: string): TxError {
  const [number, text] = refusals[code];
  return new TxError({ code, codespace: "privatecontracts", number, text }, detail);
}

import { sha256 } from "#crypto";
import { submitWire, type MsgSubmit } from "./wire.ts";

/**
 * The hash that binds a shielded payment's proof to its transaction. The deadline is left to the
 * sender's signature, so that it can be chosen after proving, which may take minutes.
 */
export function bindingOf({ sender, parts, payments }: Omit<MsgSubmit, "deadline">): Uint8Array {
  return sha256(submitWire.encode({ sender, parts, payments, deadline: 0n }));
}

/**
 * A lock that serialises commands in one home, from fetching a nonce until the sequencer has the
 * operation. Otherwise two equal payments would merge into one. Re-signing after a conflict is
 * unsafe: a sequencer could execute both signatures.
 */
import { hexFromBytes } from "@pyralog/chain/base";
import { withLock } from "#platform";

export function withNonceLock<Value>(
  { directory, owner }: { readonly directory: string; readonly owner: Uint8Array },
  work: () => Promise<Value>,
): Promise<Value> {
  return withLock(`${directory}/rollup/${hexFromBytes(owner)}.lock`, work);
}

import { bytesFromText, concatBytes, emptyBytes } from "@pyralog/chain/base";
import { commitmentPath } from "#totals-wires";

export function commitmentKey(owner: Uint8Array, root: Uint8Array): Uint8Array {
  return concatBytes([bytesFromText("totals/"), commitmentPath(owner, root)]);
}

export const commitmentsOf = (owner: Uint8Array): Uint8Array => commitmentKey(owner, emptyBytes);
export const commitmentsPrefix = commitmentsOf(emptyBytes);

import type { OwedProof } from "@pyralog/chain/abci";
import { fromBigEndian } from "@pyralog/chain/base";
import { createOwedProof, type Context } from "@pyralog/chain/execution";
import type { Address } from "@pyralog/chain/types";
import { assetOfCoin, contextOf } from "#notes";
import type { JoinSplitParts, Transfer } from "./messages.ts";
import { requireProofKey, type KeyReader } from "./proof-key.ts";

/** The public side of the statement: the circuit's inputs, in its order. */
export function claimOf(
  { store, block }: Context,
  of: {
    readonly readKey: KeyReader;
    readonly parts: JoinSplitParts;
    readonly sender: Address;
    readonly enters: bigint;
    readonly leaves: bigint;
    readonly fee: bigint;
    readonly to?: Pick<Transfer, "receiver">;
    readonly binding?: Uint8Array;
  },
): OwedProof {
  const { parts, sender, enters, leaves, fee, to, binding } = of;
  const { anchor, nullifiers, outputs, proof } = parts;
  const context = contextOf({
    chainId: block.chain.chainId,
    sender,
    receiver: to?.receiver ?? new Uint8Array(0),
    ciphertexts: outputs.map(({ ciphertext }) => ciphertext),
    binding,
  });
  const inputs = [
    fromBigEndian(anchor),
    assetOfCoin,
    enters,
    leaves,
    fee,
    ...nullifiers.map(fromBigEndian),
    ...outputs.map(({ commitment }) => fromBigEndian(commitment)),
    context,
  ];
  const { id: key, file: keyFile } = requireProofKey(store, of.readKey);
  return createOwedProof({ key, keyFile, inputs, proof });
}

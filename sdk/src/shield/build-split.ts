/** Builds the join-split statement to prove from the chosen notes, including its randomness. */
import { defined, fromBigEndian } from "@pyralog/chain/base";
import {
  assetOfCoin,
  contextOf,
  pathsOf,
  rootOf,
  sealOutput,
  treeDepth,
  type JoinSplit,
  type NoteCipher,
  type Output,
  type ShieldedAddress,
  type ShieldedKeys,
  type SpentNote,
} from "@pyralog/circuits/notes";
import { randomBytes } from "#platform";
import type { KnownNote, Scan } from "./scan.ts";

export interface Made {
  readonly to: ShieldedAddress;
  readonly amount: bigint;
  readonly memo: string;
  /** Chosen beforehand, if the note is disclosed. */
  readonly ephemeralSecret?: Uint8Array;
}

export interface Transfer {
  readonly chainId: string;
  /** The signer's address. */
  readonly sender: Uint8Array;
  /** The address that receives a withdrawal; empty if there is none. */
  readonly receiver: Uint8Array;
  readonly spent: readonly KnownNote[];
  readonly made: readonly [Made, Made];
  readonly enters: bigint;
  readonly leaves: bigint;
  readonly fee: bigint;
  /** The hash of the cross-cluster transaction that it pays in. */
  readonly binding?: Uint8Array;
}

export function buildSplit(
  transfer: Transfer,
  by: { readonly keys: ShieldedKeys; readonly cipher: NoteCipher; readonly scan: Scan },
): { readonly split: JoinSplit; readonly outputs: readonly Output[] } {
  const { keys, cipher, scan } = by;
  const { enters, leaves, fee, spent } = transfer;
  const first = sealed(transfer.made[0], { keys, cipher });
  const second = sealed(transfer.made[1], { keys, cipher });
  // Shuffle the outputs, so that their order does not reveal which is the payment.
  const made =
    fromBigEndian(randomBytes(1)) % 2n === 0n
      ? ([first, second] as const)
      : ([second, first] as const);
  const outputs = made.map(({ output }) => output);
  const paths = pathsOf(scan.paths);
  const inputAt = (index: number): SpentNote => {
    const note = spent[index];
    if (note === undefined) return emptyInput();
    const { amount, blinding, position } = note;
    return {
      amount,
      blinding,
      position,
      path: defined(paths.get(position), "own notes have paths"),
    };
  };
  const ciphertexts = outputs.map(({ ciphertext }) => ciphertext);
  const split: JoinSplit = {
    anchor: rootOf(scan.paths.frontier),
    asset: assetOfCoin,
    enters,
    leaves,
    fee,
    context: contextOf({ ...transfer, ciphertexts }),
    spendKey: keys.spendKey,
    nullifyingKey: keys.nullifyingKey,
    inputs: [inputAt(0), inputAt(1)],
    outputs: [made[0].note, made[1].note],
  };
  return { split, outputs };
}

function sealed(
  { to, amount, memo, ephemeralSecret = randomBytes(32) }: Made,
  { keys, cipher }: { readonly keys: ShieldedKeys; readonly cipher: NoteCipher },
): { readonly note: JoinSplit["outputs"][0]; readonly output: Output } {
  const blinding = randomElement();
  const note = { asset: assetOfCoin, amount, blinding, memo, to, ephemeralSecret };
  const output = sealOutput(note, { outgoingKey: keys.outgoingKey, cipher });
  return { note: { amount, owner: to.owner, blinding }, output };
}

/** A dummy input. Its nullifier is published like a real one, so it must be fresh. */
function emptyInput(): SpentNote {
  const path = Array.from({ length: treeDepth }, () => 0n);
  return { amount: 0n, blinding: randomElement(), position: 0n, path };
}

/** 31 random bytes are always below the field order. */
function randomElement(): bigint {
  return fromBigEndian(randomBytes(31));
}

/**
 * A private contract's state, as `circom/private-state.circom` commits to it and encrypts it. With
 * H as Poseidon:
 *
 *     commitment = H(key, nonce, fields…)
 *     ciphertext = nonce, then field i + H(H(key, nonce), i)
 */
import * as poseidon from "poseidon-lite";
import { defined } from "@pyralog/chain/base";
import { fieldOrder } from "#notes";
import type { State } from "#private-wires";

export interface PlainState {
  /** Shared by the parties, for the life of the instance. */
  readonly key: bigint;
  /** Public, and random for each state: competing calls must not share their pads. */
  readonly nonce: bigint;
  readonly fields: readonly bigint[];
}

const hashes: Readonly<Record<string, (inputs: bigint[]) => bigint>> = poseidon;

export function encryptState(plain: PlainState): State {
  const fields = plain.fields.map((field, at) => (field + padOf(plain, at)) % fieldOrder);
  return { commitment: commitmentOf(plain), ciphertext: [plain.nonce, ...fields].map(String) };
}

/** Returns undefined unless the decrypted fields open the commitment. */
export function decryptState(state: State, key: bigint): PlainState | undefined {
  const [nonce = 0n, ...encrypted] = state.ciphertext.map(BigInt);
  const fields = encrypted.map(
    (value, at) => (value + fieldOrder - padOf({ key, nonce }, at)) % fieldOrder,
  );
  const plain = { key, nonce, fields };
  return commitmentOf(plain) === state.commitment ? plain : undefined;
}

function commitmentOf({ key, nonce, fields }: PlainState): string {
  return String(hash([key, nonce, ...fields]));
}

function padOf({ key, nonce }: Omit<PlainState, "fields">, at: number): bigint {
  return hash([hash([key, nonce]), BigInt(at)]);
}

function hash(inputs: bigint[]): bigint {
  return defined(hashes[`poseidon${inputs.length}`], "a state has at most 14 fields")(inputs);
}

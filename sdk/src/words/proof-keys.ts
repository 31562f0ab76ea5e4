import { hexFromBytes } from "@pyralog/chain/base";
import { sha256 } from "@pyralog/chain/crypto";
import {
  poolCircuit,
  revokeKeyWire,
  setKeyWire,
  updateParamsWire,
} from "@pyralog/circuits/key-wires";
import { sentence, type Sentence } from "./sentence.ts";

export const proofKeySentences: readonly Sentence[] = [
  sentence(setKeyWire, ({ key }) => {
    const user = key.circuit === poolCircuit ? "the shielded pool" : `the circuit ${key.circuit}`;
    const id = hexFromBytes(sha256(key.verificationKey));
    return (
      `sets the verification key of ${user} to the one with SHA-256 ${id}: ` +
      "at once if it is the first, otherwise after the activation delay"
    );
  }),
  sentence(
    revokeKeyWire,
    ({ id }) =>
      `revokes the verification key ${id} at once: a rollup that uses it is frozen for good, ` +
      "and the shielded pool stops if it uses it, until a new key is active",
  ),
  sentence(
    updateParamsWire,
    ({ params }) => `makes replacement verification keys wait ${params.activationSeconds} s`,
  ),
];

/** The shielded payment of a cross-cluster transaction: a transfer without a fee or a signer. */
import type { acrossWires } from "@pyralog/chain/modules";
import { ciphertextBytes, publicInputsOf } from "@pyralog/circuits/notes";
import type { CallContext } from "#context";
import { randomBytes } from "#platform";
import { buildSplit, type Made } from "./build-split.ts";
import { ownNote, type Ready } from "./pay.ts";
import type { ShieldedPerson } from "./person.ts";
import { proveSplit } from "./prove.ts";
import { worthOf } from "./scan.ts";
import { outputToWire, shownOf } from "./send-private.ts";
import type { Synced } from "./sync.ts";

const proofBytes = 256;

/** @throws CommandError `PROOF_FAILED` */
export async function provePayment(
  context: CallContext,
  work: {
    readonly person: ShieldedPerson;
    readonly ready: Ready;
    readonly made: Made;
    /** The transaction's sender, and its hash. */
    readonly sender: Uint8Array;
    readonly binding: Uint8Array;
  },
): Promise<acrossWires.ShieldedPayment> {
  const { person, ready, made, sender, binding } = work;
  const { spent, synced } = ready;
  const change = ownNote(person, worthOf(spent) - made.amount);
  const place = { chainId: person.chain.chainId, sender, binding, receiver: new Uint8Array(0) };
  const { split, outputs } = buildSplit(
    { ...place, spent, made: [made, change], enters: 0n, leaves: 0n, fee: 0n },
    { ...person, scan: synced.scan },
  );
  const proof = await proveSplit(context, { split, pool: synced.pool });
  return { ...shownOf(publicInputsOf(split)), outputs: outputs.map(outputToWire), proof };
}

/** Costs the same gas as a real payment, and shows the node no nullifier of the user's notes. */
export function decoyPayment({ pool }: Synced): acrossWires.ShieldedPayment {
  const output = { commitment: randomElement(), ciphertext: new Uint8Array(ciphertextBytes) };
  return {
    anchor: pool.anchor,
    nullifiers: [randomElement(), randomElement()],
    outputs: [output, output],
    proof: new Uint8Array(proofBytes),
  };
}

function randomElement(): Uint8Array {
  return randomBytes(32).with(0, 0);
}

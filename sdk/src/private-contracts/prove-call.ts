import type { Any } from "@pyralog/chain/codec";
import { decryptState, type PlainState } from "@pyralog/circuits/private-state";
import { callWire, contextOf, type Instance } from "@pyralog/circuits/private-wires";
import { anyOf, type Caller } from "#actions";
import { sizesOf, valuesOf, type Proving, type Values } from "#circuits";
import { CommandError, usage } from "#context";
import { randomField } from "./party.ts";

export interface Step {
  readonly actor: Caller;
  readonly instance: Instance;
  readonly circuit: Proving;
  readonly before: PlainState;
  readonly given: Values;
}

/** The circuit computes the new state; the wallet learns it by decrypting the outputs. */
export async function proveCall(
  step: Step,
): Promise<{ readonly message: Any; readonly after: PlainState }> {
  const { actor, instance, circuit, before } = step;
  const nonce = randomField();
  const proved = await circuit.prove(inputOf(step, nonce));
  const [commitment = "", ...ciphertext] = proved.signals
    .slice(0, 1 + instance.state.ciphertext.length)
    .map(String);
  const state = { commitment, ciphertext };
  const after = decryptState(state, before.key);
  if (after?.nonce !== nonce) {
    const message = "nothing was sent: the circuit does not encrypt its state with PrivateState";
    throw new CommandError({ code: "PROOF_FAILED", message });
  }
  const { id: instanceId, sequence } = instance;
  const call = { caller: actor.address, instanceId, sequence, state, proof: proved.proof };
  return { message: anyOf(callWire, call), after };
}

/** Arguments that the user leaves out are 0. */
function inputOf({ actor, instance, circuit, before, given }: Step, nonce: bigint): Values {
  const { privateInputs } = circuit;
  const fixed = new Map([
    ...valuesOf(privateInputs, before.fields),
    ["key", [before.key]],
    ["oldNonce", [before.nonce]],
    ["newNonce", [nonce]],
    ["oldCommitment", [BigInt(instance.state.commitment)]],
    ["caller", [BigInt(instance.parties.indexOf(actor.address))]],
    ["context", [contextOf(instance, actor.chain.chainId)]],
  ]);
  const sizes = [...sizesOf(privateInputs)].filter(([name]) => !fixed.has(name));
  const zeros = new Map(sizes.map(([name, length]) => [name, Array.from({ length }, () => 0n)]));
  const unknown = [...given.keys()].find((name) => !zeros.has(name));
  if (unknown === undefined) return new Map([...zeros, ...given, ...fixed]);
  const known = [...zeros.keys()].join(", ");
  throw usage(`the contract has no argument "${unknown.slice(0, 64)}"; it takes: ${known}`);
}

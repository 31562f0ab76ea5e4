import { amountFromText } from "@pyralog/chain/execution";
import * as wires from "@pyralog/circuits/compute-wires";
import * as contracts from "@pyralog/circuits/private-wires";
import { sentence, type Sentence, type Speaker } from "./sentence.ts";

/** Fees and bounties are in the chain's own coin. */
function coins(texts: readonly string[], speaker: Speaker): string {
  const amounts = texts.flatMap((text) => amountFromText(text) ?? []);
  if (amounts.length < texts.length) return "an invalid amount";
  return speaker.amount({ denom: "apyr", amount: amounts.reduce((sum, each) => sum + each, 0n) });
}

export const computeSentences: readonly Sentence[] = [
  sentence(
    wires.registerWire,
    ({ circuit: { name, outputs, inputs }, feeMax }, speaker) =>
      `registers the circuit ${JSON.stringify(name)} with the outputs [${outputs.join(", ")}] ` +
      `and the public inputs [${inputs.join(", ")}], ` +
      `for a fee of at most ${coins([feeMax], speaker)}`,
  ),
  sentence(wires.requestProofWire, ({ circuitId, parts, seconds }, speaker) => {
    const bounties = parts.map(({ bounty }) => bounty);
    const proofs = parts.length === 1 ? "a proof" : `${parts.length} proofs`;
    return (
      `escrows ${coins(bounties, speaker)} for ${proofs} of circuit ${circuitId}; ` +
      `what nobody has earned after ${seconds} s is refunded`
    );
  }),
  sentence(
    wires.fulfilWire,
    ({ requestId, part, outputs }) =>
      `claims the bounty of request ${requestId}, part ${part}, with a proof of the outputs ` +
      `[${outputs.join(", ")}]`,
  ),
  sentence(
    wires.updateParamsWire,
    ({ params }, speaker) =>
      `sets the fee for registering a circuit to ${coins([params.registerFee], speaker)}`,
  ),
  sentence(contracts.setKeyWire, () => "publishes an encryption key for private contracts"),
  sentence(
    contracts.createWire,
    ({ circuitId, parties }) =>
      `creates a private contract of circuit ${circuitId} between ${parties.join(" and ")}`,
  ),
  sentence(
    contracts.callWire,
    ({ instanceId, sequence }) =>
      `calls private contract ${instanceId}, replacing its state number ${sequence}`,
  ),
];

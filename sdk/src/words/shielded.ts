import * as shieldedWires from "@pyralog/circuits/wires";
import { sentence, type Sentence } from "./sentence.ts";

const { depositWire, transferWire, updateParamsWire } = shieldedWires;
/** The one coin that is in the pool. */
const denom = "apyr";

export const shieldedSentences: readonly Sentence[] = [
  sentence(
    depositWire,
    ({ amount }, speaker) =>
      `pays ${speaker.amount({ denom, amount: BigInt(amount) })} into the shielded pool`,
  ),
  sentence(transferWire, ({ receiver, amount }, speaker) =>
    receiver === ""
      ? "pays privately: who, whom and how much is hidden"
      : `takes ${speaker.amount({ denom, amount: BigInt(amount) })} out of the shielded pool ` +
        `for ${receiver}`,
  ),
  sentence(updateParamsWire, () => "changes the parameters of the shielded pool"),
];

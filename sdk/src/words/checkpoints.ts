import { checkpointWires } from "@pyralog/chain/finality";
import { sentence, type Sentence } from "./sentence.ts";

export const checkpointSentences: readonly Sentence[] = [
  sentence(
    checkpointWires.msgRegisterKeyWire,
    ({ consensusAddress }) => `registers the BLS key of the validator ${consensusAddress}`,
  ),
  sentence(
    checkpointWires.msgSignCheckpointWire,
    ({ consensusAddress, height }) => `signs checkpoint ${height} for ${consensusAddress}`,
  ),
  sentence(checkpointWires.msgUpdateParamsWire, ({ params: { interval, retained } }) =>
    interval === 0n
      ? "turns checkpoints off"
      : `makes a checkpoint every ${interval} blocks, and keeps the last ${retained}`,
  ),
];

/**
 * The rollup's sequencer: it accepts signed operations, proves batches and submits them to the
 * chain. `machine/` decides and is pure. The chain gives a sequencer no rights, and a sequencer
 * needs nothing but the chain's state to start.
 */
export { SequencerDriver } from "./driver.ts";
export { sequencerLimits } from "./machine/limits.ts";
export type {
  OperationStore,
  StoredOperation,
  SequencerOptions,
  SequencerPorts,
  SequencerProver,
  Submission,
} from "./ports.ts";

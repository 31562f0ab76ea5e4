/** The prover, which runs in its own process. Tests replace it. */
import type { JoinSplit } from "@pyralog/circuits/notes";
import type { KeyReference } from "@pyralog/circuits/prover";

export interface ProvingStep {
  readonly stage: string;
  /** From 0 to 1. */
  readonly done: number;
}

export interface Prover {
  /** Returns a 256-byte proof. The first use generates or downloads the proving key. */
  prove(
    split: JoinSplit,
    options: {
      /** Where earlier releases kept proving keys. */
      readonly folder: string;
      /** The hash of the key that the chain checks with. */
      readonly verificationKey: string;
      /** Undefined on chains without a key registry. */
      readonly key: KeyReference | undefined;
      readonly progress: (step: ProvingStep) => void;
    },
  ): Promise<Uint8Array>;
}

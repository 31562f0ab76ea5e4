/** The prover, which runs in its own process or worker. Tests replace it. */
import type { JoinSplit } from "@pyralog/circuits/notes";

/** A proving key, as a chain names it. */
export interface KeyReference {
  /** SHA-256 of the file, in hex. */
  readonly hash: string;
  /** Files or URLs, tried in order if the key is not cached. */
  readonly locations?: readonly string[];
  readonly isDevelopment?: boolean;
}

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
      /** Where a page finds the files of `pyralog prover export`. */
      readonly provingFiles?: string | undefined;
      readonly progress: (step: ProvingStep) => void;
    },
  ): Promise<Uint8Array>;
}

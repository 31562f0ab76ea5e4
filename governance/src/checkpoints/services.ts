import type { BlsVerifier, Crypto } from "@pyralog/chain/crypto";
import type { StakingKeeper } from "../staking/index.ts";

export interface CheckpointServices {
  readonly staking: StakingKeeper;
  readonly bls: BlsVerifier & { aggregate(signatures: readonly Uint8Array[]): Uint8Array };
  /** Undefined where no transaction is run. */
  readonly crypto: Crypto | undefined;
}

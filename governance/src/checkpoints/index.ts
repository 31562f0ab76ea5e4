/**
 * checkpoints: every `interval` blocks the validators sign a committed header with BLS, and the
 * chain aggregates their signatures into a finality certificate. Signatures arrive as
 * transactions, so consensus never waits for them.
 */
import type { Module } from "@pyralog/chain/execution";
import { exportGenesis, initGenesis } from "./genesis.ts";
import { checkpointMessages } from "./handler.ts";
import { openCheckpoint, recordHeaderHash } from "./open.ts";
import { checkpointQueries } from "./queries.ts";
import type { CheckpointServices } from "./services.ts";

export { CheckpointKeys } from "./checkpoint-keys.ts";

export function createCheckpointsModule(services: CheckpointServices): Module {
  return {
    name: "checkpoints",
    messages: checkpointMessages(services),
    queries: checkpointQueries,
    accounts: [],
    invariants: [],
    initGenesis,
    exportGenesis,
    // oxlint-disable-next-line require-yield -- as many steps as there are validators
    *endBlock(context) {
      openCheckpoint(context, services.staking);
      return [];
    },
    decided: recordHeaderHash,
  };
}

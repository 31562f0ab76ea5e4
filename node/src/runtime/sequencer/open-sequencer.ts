import { refused } from "@pyralog/chain/base";
import type { AskSequencer } from "#api/comet";
import { ConfigError, loadAgentKey } from "#config";
import { SequencerHost, type SequencerParts } from "./sequencer-host.ts";

const disabled = "NOT_A_SEQUENCER: This node does not have [rollup] sequencer = true.";

/** @throws ConfigError if the node is a sequencer and has no valid agent key to pay with */
export function openSequencer(parts: SequencerParts): {
  readonly ask: AskSequencer;
  stop(): Promise<void>;
} {
  const { rollup, paths, general } = parts.config;
  if (!rollup.isSequencer) {
    return { ask: () => Promise.resolve(refused(disabled)), stop: () => Promise.resolve() };
  }
  const agentKey = loadAgentKey(paths.agentKey, general.keyPasswordFile);
  if (agentKey.kind === "refused") throw new ConfigError([agentKey.error]);
  return new SequencerHost(parts, agentKey.value.account);
}

/** `[consensus]`: the timeouts of a round. */
import type { ConsensusConfig } from "../config.ts";
import { duration, type ReadSetting, type Setting } from "../setting.ts";

function wait(name: string, told: { initial: string; about: string }): Setting<number> {
  return duration(name, { ...told, minMs: 1 });
}

function delta(name: string): Setting<number> {
  return duration(`${name}_delta`, { initial: "500ms", about: `Added to ${name} each round.` });
}

export function consensus(read: ReadSetting): ConsensusConfig {
  const place = { file: "config.toml", section: "consensus" } as const;
  return {
    proposeTimeoutMs: read(
      place,
      wait("timeout_propose", {
        initial: "3s",
        about: "How long to wait for a proposal before prevoting nil.",
      }),
    ),
    proposeTimeoutDeltaMs: read(place, delta("timeout_propose")),
    prevoteTimeoutMs: read(
      place,
      wait("timeout_prevote", {
        initial: "1s",
        about: "How long to wait after +2/3 prevotes that do not agree.",
      }),
    ),
    prevoteTimeoutDeltaMs: read(place, delta("timeout_prevote")),
    precommitTimeoutMs: read(
      place,
      wait("timeout_precommit", {
        initial: "1s",
        about: "How long to wait after +2/3 precommits that do not agree.",
      }),
    ),
    precommitTimeoutDeltaMs: read(place, delta("timeout_precommit")),
    commitTimeoutMs: read(
      place,
      duration("timeout_commit", {
        initial: "1s",
        about: "Pause between a decision and the next height: about the block interval.",
      }),
    ),
  };
}

/** `[consensus]`: the timeouts of a round, and mining. */
import { ok, refused, type Result } from "@pyralog/chain/base";
import { bytesFromBech32 } from "@pyralog/chain/crypto";
import { attempt, createAddress, type Address } from "@pyralog/chain/types";
import type { ConsensusConfig } from "../config.ts";
import { duration, text, type ReadSetting, type Setting } from "../setting.ts";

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
    miningAddress: read(
      place,
      text("mining_address", {
        initial: "",
        about: "Under an engine that mines: who gets the rewards. Empty: only a validator mines.",
        wanted: 'write an account address, such as "pyr1…", or ""',
        parse: accountFromText,
      }),
    ),
  };
}

function accountFromText(written: string): Result<Address | undefined, string> {
  if (written === "") return ok(undefined);
  const address = attempt(() => createAddress(bytesFromBech32(written).bytes));
  return address.kind === "ok" ? address : refused("is not an account address");
}

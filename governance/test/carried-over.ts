/** Whether a chain that begins with another one's export has the same state. */
import assert from "node:assert/strict";
import { defined, finish, hexFromBytes } from "@pyralog/chain/base";
import type { StateReader } from "@pyralog/chain/merkle";
import { genesisToText, parseGenesis, validateValidatorUpdates } from "@pyralog/chain/types";
import { checkGenesis, exportGenesis, startGenesis } from "@pyralog/node/validator/app";
import { historyPrefix } from "../src/staking/state-keys.ts";
import { StakedChain } from "./a-staked-chain.ts";

export function checkCarriedOver(staked: StakedChain): void {
  const state = staked.chain.state.latest();
  const { time } = defined(staked.past.at(-1), "a block was made");
  const { validators } = staked;
  const exported = finish(exportGenesis({ state, time, validators }));
  const read = parseGenesis(genesisToText(exported));
  assert.ok(read.kind === "ok", "the document is one");
  assert.deepEqual(checkGenesis(read.value), []);
  const { overlay } = startGenesis(read.value);
  const { version } = state;
  const next = { version, get: overlay.get.bind(overlay), scan: overlay.scan.bind(overlay) };
  const again = finish(exportGenesis({ state: next, time, validators }));
  assert.deepEqual(again, exported);
  assert.deepEqual(pairsOf(next), pairsOf(state));
}

/** Exports the chain, and makes the first block of a new one from the document's text. */
export function restartedFromExport(staked: StakedChain): StakedChain {
  const { time } = defined(staked.past.at(-1), "a block was made");
  const { chain, validators } = staked;
  const exported = finish(exportGenesis({ state: chain.state.latest(), time, validators }));
  const read = parseGenesis(genesisToText(exported));
  if (read.kind === "refused") throw read.error;
  assert.deepEqual(checkGenesis(read.value), []);
  const next = new StakedChain({}, { document: read.value });
  assert.equal(
    validateValidatorUpdates(next.chain.validators, read.value.consensusParams).kind,
    "ok",
  );
  assert.deepEqual(next.powers, staked.powers);
  next.block();
  return next;
}

/** All of the state but the history of past heights, which are the old chain's. */
function pairsOf(state: StateReader): object {
  const history = nameOf(historyPrefix);
  const pairs = Array.from(
    state.scan({ prefix: new Uint8Array(0) }),
    ([key, value]) => [nameOf(key), hexFromBytes(value)] as const,
  );
  return Object.fromEntries(pairs.filter(([name]) => !name.startsWith(history)));
}

function nameOf(key: Uint8Array): string {
  const end = key.indexOf(0x2f) + 1;
  return new TextDecoder().decode(key.subarray(0, end)) + hexFromBytes(key.subarray(end));
}

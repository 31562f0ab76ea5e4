/** Names the state that a proposal would change, and shows its values in people's units. */
import { ChainError, equalBytes, fromBigEndian, latin1FromBytes } from "@pyralog/chain/base";
import {
  authParamsWire,
  consensusParamsWire,
  message,
  stakingParamsWire,
  uint64,
  type Message,
} from "@pyralog/chain/codec";
import { moduleAddress } from "@pyralog/chain/execution";
import { checkpointWires } from "@pyralog/chain/finality";
import { acrossWires, upgradeWires } from "@pyralog/chain/modules";
import { paramsWire as computeParamsWire } from "@pyralog/circuits/compute-wires";
import { paramsWire as keyParamsWire, registeredKeyWire } from "@pyralog/circuits/key-wires";
import { paramsWire as rollupParamsWire } from "@pyralog/circuits/rollup-wires";
import { paramsWire as shieldedParamsWire } from "@pyralog/circuits/wires";
import { distributionWires } from "@pyralog/governance/distribution";
import { govWires } from "@pyralog/governance/gov";
import { membershipWires } from "@pyralog/governance/membership";
import { mintWires } from "@pyralog/governance/mint";
import { slashingWires } from "@pyralog/governance/slashing";
import { bech32FromAddress, plain } from "#text";
import { fieldWords } from "./fields.ts";
import type { Speaker } from "#words";

export interface StateChange {
  readonly module: string;
  /** Within the module. */
  readonly key: Uint8Array;
  /** Empty if the key is absent. */
  readonly before: Uint8Array;
  readonly after: Uint8Array;
}

export interface ChangeWords {
  readonly what: string;
  readonly before: string;
  readonly after: string;
}

export interface ChainSpeaker extends Speaker {
  /** Of account addresses. */
  readonly prefix: string;
}

interface StateRecord {
  /** `rest` is the key after its first byte. */
  readonly name: string | ((rest: Uint8Array, speaker: ChainSpeaker) => string);
  /** A record with a wire is compared field by field. */
  readonly value: Message<object> | ((value: Uint8Array, place: Place) => string);
}

type Place = { readonly rest: Uint8Array; readonly speaker: ChainSpeaker };

const counterWire = message("pyralog.auth.v1.Counter", { next: uint64(1) });
const none = "none";
const addressBytes = 20;
const moduleAccounts = {
  distribution: "the community pool and unpaid rewards",
  gov: "governance",
  fee_collector: "the fee collector",
  bonded_tokens_pool: "the bonded stake",
  not_bonded_tokens_pool: "the unbonding stake",
  shielded: "the shielded pool",
  rollup: "the rollups' escrow",
};

const stored = (value: Uint8Array): string => (value.length === 0 ? none : "stored");
const yesOrNo = (value: Uint8Array): string => (value[0] === 1 ? "yes" : "no");
const coin = (value: Uint8Array, { rest: denom, speaker }: Place): string =>
  speaker.amount({ denom: latin1FromBytes(denom), amount: fromBigEndian(value) });

/** By module and first byte of the key, as in each module's `state-keys.ts`. */
const records: ReadonlyMap<string, StateRecord> = new Map(
  Object.entries<StateRecord>({
    "across 0": { name: "Cross-cluster transactions", value: acrossWires.paramsWire },
    "auth 0": { name: "Transactions", value: authParamsWire },
    "auth 1": { name: (rest, speaker) => `Account of ${owner(rest, speaker)}`, value: stored },
    "auth 103": {
      name: "Number of accounts",
      value: (value) => `${counterWire.decode(value).next}`,
    },
    "bank 0": { name: "Total supply", value: coin },
    "bank 2": {
      name: (rest, speaker) => `Balance of ${owner(rest.subarray(1, 1 + addressBytes), speaker)}`,
      value: (value, at) => coin(value, { ...at, rest: at.rest.subarray(1 + addressBytes) }),
    },
    "bank 3": {
      name: (rest, speaker) => `${owner(rest.subarray(-addressBytes), speaker)} is a holder`,
      value: (value) => (value.length === 0 ? "no" : "yes"),
    },
    "bank 4": {
      name: (rest) => `Sending ${latin1FromBytes(rest)} is allowed`,
      value: (value) => (value.length === 0 ? "as by default" : yesOrNo(value)),
    },
    "bank 5": { name: "Sending is allowed by default", value: yesOrNo },
    "checkpoints 0": { name: "Checkpoints", value: checkpointWires.paramsWire },
    "compute 0": { name: "Circuits", value: computeParamsWire },
    "consensus 0": { name: "Consensus", value: consensusParamsWire },
    "distribution 0": { name: "Community pool", value: communityPool },
    "distribution 9": { name: "Rewards", value: distributionWires.paramsWire },
    "evm 9": { name: "Deployments without a chain id are allowed", value: yesOrNo },
    "gov 48": { name: "Governance", value: govWires.paramsWire },
    "membership 0": { name: "Membership", value: membershipWires.paramsWire },
    "membership 1": {
      name: (rest, { prefix }) => `Cluster of ${bech32FromAddress(rest, `${prefix}valoper`)}`,
      value: membershipWires.clusterWire,
    },
    "mint 1": { name: "Minting", value: mintWires.paramsWire },
    "proofkeys 0": { name: "Verification keys", value: keyParamsWire },
    "proofkeys 1": {
      name: (rest) => `Verification key ${latin1FromBytes(rest.subarray(0, 8))}…`,
      value: registeredKeyWire,
    },
    "proofkeys 2": { name: (rest) => `Active key of ${latin1FromBytes(rest)}`, value: stored },
    "proofkeys 3": { name: (rest) => `Pending key of ${latin1FromBytes(rest)}`, value: stored },
    "rollup 0": { name: "Rollups", value: rollupParamsWire },
    "rollup 1": {
      name: "Number of rollups",
      value: (value) => (value.length > 0 ? latin1FromBytes(value) : "0"),
    },
    "rollup 2": { name: (rest) => `Rollup ${fromBigEndian(rest)}`, value: stored },
    "rollup 3": {
      name: (rest) => `Rollup ${fromBigEndian(rest)} is live`,
      value: (value) => (value.length === 0 ? "no" : "yes"),
    },
    "shielded 0": { name: "Shielded pool", value: shieldedParamsWire },
    "slashing 0": { name: "Slashing", value: slashingWires.paramsWire },
    "staking 81": { name: "Staking", value: stakingParamsWire },
    "upgrade 0": { name: "Planned upgrade", value: upgradeWires.planWire },
  }),
);

/** One line for each value that changes. State without a name is counted, module by module. */
export function changeWords(
  changes: readonly StateChange[],
  speaker: ChainSpeaker,
): readonly ChangeWords[] {
  const known = changes.map((change) => ({ change, lines: linesOf(change, speaker) }));
  const others = known.filter(({ lines }) => lines === undefined).map(({ change }) => change);
  const counted = [...Map.groupBy(others, ({ module }) => module)].map(([module, { length }]) => ({
    what: `Bookkeeping of the module ${module}`,
    before: `${length} ${length === 1 ? "record" : "records"}`,
    after: "updated",
  }));
  return [...known.flatMap(({ lines = [] }) => lines), ...counted].map((line) => ({
    what: plain(line.what),
    before: plain(line.before),
    after: plain(line.after),
  }));
}

/** Returns undefined for a record that is unknown, or that a newer node encodes differently. */
function linesOf(change: StateChange, speaker: ChainSpeaker): readonly ChangeWords[] | undefined {
  const record = records.get(`${change.module} ${change.key[0]}`);
  if (record === undefined) return undefined;
  const [{ name, value }, rest] = [record, change.key.subarray(1)];
  const what = typeof name === "string" ? name : name(rest, speaker);
  try {
    if (typeof value !== "function") return fieldLines(change, { what, wire: value, speaker });
    const before = value(change.before, { rest, speaker });
    const after = value(change.after, { rest, speaker });
    return [{ what, before, after: after === before ? "updated" : after }];
  } catch (error) {
    if (error instanceof ChainError) return undefined;
    throw error;
  }
}

function fieldLines(
  { before, after }: StateChange,
  of: { readonly what: string; readonly wire: Message<object>; readonly speaker: Speaker },
): readonly ChangeWords[] {
  const read = (bytes: Uint8Array): ReadonlyMap<string, string> =>
    bytes.length === 0 ? new Map() : fieldWords(of.wire, { bytes, speaker: of.speaker });
  const [old, fresh] = [read(before), read(after)];
  return [...new Set([...old.keys(), ...fresh.keys()])]
    .map((field) => ({
      what: `${of.what}: ${field}`,
      before: old.get(field) ?? none,
      after: fresh.get(field) ?? none,
    }))
    .filter((line) => line.before !== line.after)
    .filter(
      (line) => ![line.before, line.after].every((words) => /^(?:none|no|0|0 s|0%)$/.test(words)),
    );
}

function owner(address: Uint8Array, { prefix }: ChainSpeaker): string {
  const own = Object.entries(moduleAccounts).find(([name]) =>
    equalBytes(moduleAddress(name), address),
  );
  return own?.[1] ?? bech32FromAddress(address, prefix);
}

function communityPool(value: Uint8Array, { speaker }: Place): string {
  const { coins } = distributionWires.decCoinsWire.decode(value);
  const whole = coins.map(({ denom, amount }) => ({ denom, amount: BigInt(amount) / 10n ** 18n }));
  return whole.length === 0 ? none : whole.map((each) => speaker.amount(each)).join(" and ");
}

import { engineOf, featureRefusal } from "@pyralog/chain/consensus";
import { nativeBls, type Crypto } from "@pyralog/chain/crypto";
import { equalBytes } from "@pyralog/chain/base";
import {
  moduleAddress,
  type Composition,
  type MessageType,
  type Module,
  type ModuleVersions,
  type Network,
} from "@pyralog/chain/execution";
import {
  accountKeeper,
  consensusKeeper,
  createAcrossModule,
  createAnchorsModule,
  createAuthModule,
  createConsensusModule,
  createNetworkModule,
  createStorageModule,
  createUpgradeModule,
  identityKeeper,
  upgradeKeeper,
  type FinalityLag,
} from "@pyralog/chain/modules";
import type { Address, EngineChoice } from "@pyralog/chain/types";
import { createComputeModule } from "@pyralog/circuits/compute";
import { createPrivateContractsModule } from "@pyralog/circuits/private-contracts";
import { createProofKeysModule } from "@pyralog/circuits/proof-keys";
import { createRollupModule } from "@pyralog/circuits/rollup";
import { createShieldedModule, poolKeeperOf } from "@pyralog/circuits/shielded";
import { createTotalsModule } from "@pyralog/circuits/total-commitments";
import { createContractsModule } from "@pyralog/contracts";
import { createBankModule } from "@pyralog/governance/bank";
import { createCheckpointsModule } from "@pyralog/governance/checkpoints";
import { createDistributionModule } from "@pyralog/governance/distribution";
import { createEvidenceModule } from "@pyralog/governance/evidence";
import { runGenTxs } from "@pyralog/governance/genutil";
import { createGovModule } from "@pyralog/governance/gov";
import { createAuthzModule, createFeegrantModule } from "@pyralog/governance/grants";
import { createMembershipModule } from "@pyralog/governance/membership";
import { createMintModule } from "@pyralog/governance/mint";
import { createSlashingModule } from "@pyralog/governance/slashing";
import { createFirstStakingModule, createStakingModule } from "@pyralog/governance/staking";
import { coins, feeCollector, keepersOf, type ModuleKeepers, type Others } from "./keepers.ts";

/** A module with its newest version; `create` makes any version up to it. */
interface Line {
  readonly name: string;
  readonly version: number;
  create(keepers: ModuleKeepers, version: number): Module;
}

/** This network's modules, in the order in which their genesis and block hooks run. */
const lines: readonly Line[] = [
  { name: "pyralog", version: 1, create: createNetworkModule },
  { name: "upgrade", version: 2, create: (_, version) => createUpgradeModule(version) },
  { name: "consensus", version: 2, create: (_, version) => createConsensusModule(version) },
  { name: "auth", version: 1, create: ({ others }) => createAuthModule(others) },
  { name: "bank", version: 1, create: ({ bank }) => createBankModule(bank) },
  {
    name: "staking",
    version: 4,
    create: ({ staking }, version) =>
      version === 1 ? createFirstStakingModule(coins) : createStakingModule(staking, version),
  },
  { name: "mint", version: 2, create: ({ mint }, version) => createMintModule(mint, version) },
  {
    name: "distribution",
    version: 2,
    create: ({ distribution }, version) => createDistributionModule(distribution, version),
  },
  { name: "slashing", version: 1, create: ({ stake }) => createSlashingModule(stake) },
  { name: "evidence", version: 1, create: ({ evidence }) => createEvidenceModule(evidence) },
  { name: "gov", version: 2, create: ({ gov }, version) => createGovModule(gov, version) },
  {
    name: "membership",
    version: 4,
    create: ({ stake }, version) => createMembershipModule(stake, version),
  },
  {
    name: "across",
    version: 3,
    create: ({ across, others }, version) =>
      createAcrossModule({ ...across, pool: others.pool }, version),
  },
  {
    name: "evm",
    version: 2,
    create: ({ contracts }, version) => createContractsModule(contracts, version),
  },
  {
    name: "proofkeys",
    version: 1,
    create: ({ others }) =>
      createProofKeysModule({ acceptsInfinity: others.acceptsInfinity === true }),
  },
  {
    name: "shielded",
    version: 3,
    create: ({ shielded }, version) => createShieldedModule(shielded, version),
  },
  {
    name: "rollup",
    version: 3,
    create: ({ rollup }, version) => createRollupModule(rollup, version),
  },
  {
    name: "checkpoints",
    version: 1,
    create: ({ stake, others }) =>
      createCheckpointsModule({ staking: stake, bls: nativeBls, crypto: others.crypto }),
  },
  {
    name: "storage",
    version: 2,
    create: ({ across, others }, version) =>
      createStorageModule(across, { version, lag: others.finalityLag }),
  },
  { name: "compute", version: 1, create: ({ compute }) => createComputeModule(compute) },
  { name: "privatecontracts", version: 1, create: createPrivateContractsModule },
  { name: "authz", version: 1, create: ({ grants }) => createAuthzModule(grants) },
  { name: "feegrant", version: 1, create: ({ grants }) => createFeegrantModule(grants) },
  { name: "totals", version: 1, create: createTotalsModule },
  { name: "anchors", version: 1, create: ({ across }) => createAnchorsModule(across.clusters) },
];

/** The module versions that each named upgrade brings to chains that began earlier. */
const upgrades: ReadonlyMap<string, ModuleVersions> = new Map([
  [
    "governance",
    new Map([
      ["upgrade", 1],
      ["staking", 2],
      ["mint", 1],
      ["distribution", 1],
      ["slashing", 1],
      ["evidence", 1],
      ["gov", 1],
      ["membership", 1],
    ]),
  ],
  [
    "across",
    new Map([
      ["membership", 2],
      ["across", 1],
    ]),
  ],
  ["contracts", new Map([["evm", 1]])],
  ["shielded", new Map([["shielded", 1]])],
  [
    "hardening",
    new Map([
      ["membership", 3],
      ["across", 2],
      ["evm", 2],
      ["upgrade", 2],
      ["consensus", 2],
      ["staking", 3],
      ["mint", 2],
      ["distribution", 2],
      ["gov", 2],
    ]),
  ],
  [
    "rollup",
    new Map([
      ["proofkeys", 1],
      ["shielded", 2],
      ["rollup", 1],
    ]),
  ],
  [
    "proofs",
    new Map([
      ["checkpoints", 1],
      ["storage", 1],
      ["rollup", 2],
      ["compute", 1],
      ["privatecontracts", 1],
      ["membership", 4],
    ]),
  ],
  [
    "recovery",
    new Map([
      ["staking", 4],
      ["rollup", 3],
      ["storage", 2],
      ["authz", 1],
      ["feegrant", 1],
      ["anchors", 1],
      ["across", 3],
      ["shielded", 3],
      ["totals", 1],
    ]),
  ],
]);

const first = ["pyralog", "consensus", "auth", "bank", "staking"];

/** Dependencies for running the network; omitted when only inspecting it. */
export interface NetworkParts {
  readonly more?: readonly Module[];
  readonly crypto?: Crypto;
  /** The genesis's consensus engine, which is therefore the same on every node. */
  readonly engine?: EngineChoice | undefined;
}

export function createNetwork(parts: NetworkParts = {}): Network {
  return {
    versionsNewest: new Map(lines.map(({ name, version }) => [name, version])),
    versionsFirst: new Map(first.map((name) => [name, 1])),
    upgrades,
    identity: identityKeeper,
    upgradeKeeper,
    compose: (versions) => compose(versions, parts),
  };
}

function finalityLagOf({ engine }: NetworkParts): FinalityLag {
  const { params } = engineOf(engine === undefined ? {} : { engine });
  const usual = params["finality_depth"] ?? 0;
  return { usual, longest: params["tentative_blocks"] ?? usual };
}

function compose(versions: ModuleVersions, parts: NetworkParts): Composition {
  const moduleNames = (): readonly string[] =>
    modules.flatMap(({ accounts }) => accounts.map(({ name }) => name));
  let blocked: readonly Address[] | undefined;
  let types: ReadonlyMap<string, MessageType> | undefined;
  const others: Others = {
    moduleNames,
    messageType(typeUrl) {
      types ??= new Map(modules.flatMap((one) => one.messages).map((one) => [one.typeUrl, one]));
      return types.get(typeUrl);
    },
    hasIdentityWork: (versions.get("membership") ?? 0) >= 4,
    acceptsInfinity: versions.get("rollup") === 1,
    rotationRefusal: featureRefusal(parts, "key-rotation"),
    pool: poolKeeperOf(versions.get("shielded") ?? 0),
    finalityLag: finalityLagOf(parts),
    crypto: parts.crypto,
    isBlocked(address) {
      blocked ??= moduleNames().map(moduleAddress);
      return blocked.some((each) => equalBytes(each, address));
    },
  };
  const keepers = keepersOf(others);
  const own = lines.flatMap((line) => {
    const version = versions.get(line.name);
    return version === undefined ? [] : [line.create(keepers, version)];
  });
  const modules = [...own, ...(parts.more ?? [])];
  return {
    modules,
    keepers: { accounts: accountKeeper, coins, consensus: consensusKeeper },
    feeCollector,
    runGenTxs: (context, genesis) => runGenTxs(context, { genesis, staking: keepers.staking }),
  };
}

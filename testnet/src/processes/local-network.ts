/** Makes the homes of a local network, or opens those that are there. */
import { appendFileSync, mkdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { ChainError, defined, textFromFile } from "@pyralog/chain/base";
import {
  ConfigError,
  createAgentKey,
  createHome,
  createNodeKey,
  createValidatorKey,
  homePaths,
  loadNodeKey,
  nodesOfNetworkHome,
} from "@pyralog/node/config";
import type { Upgrade } from "@pyralog/chain/execution";
import { addAgentKeys } from "./agent-keys.ts";
import {
  clearDevKeys,
  createDevAccounts,
  loadDevAccounts,
  operatorName,
  saveDevAccounts,
  type DevAccount,
} from "./dev-accounts.ts";
import {
  chainFromGenesis,
  chainFromPatch,
  validatorsIn,
  localGenesis,
  patchFromText,
  type LocalChain,
} from "./local-genesis.ts";
import { foundFailover } from "./failover-homes.ts";
import type { JsonValue } from "./merge-patch.ts";
import { loadNetworkFile, networkPath, type NetworkFile } from "./network-file.ts";
import { NetworkError } from "./network-error.ts";
import { planUpgrades } from "./plan-upgrade.ts";
import { basePortDefault, placeOf, planNodes, settingsOf } from "./plan.ts";

export interface LocalNetwork extends LocalChain {
  readonly clusters: number;
  /** How many machines each cluster was made with. */
  readonly nodesPerCluster: number;
  readonly accounts: readonly DevAccount[];
  /** The peer id of each node, by its name, in the order of their ports. */
  readonly peerIds: ReadonlyMap<string, string>;
  /** What an earlier version did not know, planned just now. */
  readonly upgrades: readonly Upgrade[];
  /** It was made just now and has no block yet. */
  readonly fresh: boolean;
}

export interface NetworkOptions {
  readonly home: string;
  /** Nothing: as many as there are, or four. */
  readonly clusters: number | undefined;
  /** Machines per cluster. Nothing: as many as there are, or one. */
  readonly nodes?: number | undefined;
  readonly reset: boolean;
  /** The path of a JSON merge patch onto the local genesis. */
  readonly genesisPatch: string | undefined;
  /** Sections of `app_state` that a new network has otherwise, before the patch. */
  readonly sections?: JsonValue;
}

const clustersDefault = 4;
/** The wallet asks this node by default. */
const sequencerName = "c0n0";

/** @throws NetworkError `NETWORK_DIFFERS`, `GENESIS_PATCH_INVALID` */
export async function openLocalNetwork(options: NetworkOptions): Promise<LocalNetwork> {
  const { home } = options;
  const nodes = nodesOfNetworkHome(home);
  if (nodes.length === 0) return createLocalNetwork(options, 1);
  const genesis = textFromFile(readFileSync(homePaths(join(home, "c0n0")).genesis));
  const chain = chainFromGenesis(genesis);
  if (options.reset) return createLocalNetwork(options, numberOf(chain.chainId) + 1);
  const made = madeNetwork(home);
  const clusters = new Set(nodes.map((name) => placeOf(name).cluster)).size;
  const shape = { clusters, first: validatorsIn(genesis), nodes: made.nodesPerCluster ?? 1 };
  refuseOtherShape(options, shape);
  addAgentKeys(home);
  addSequencer(home);
  return {
    ...chain,
    upgrades: planUpgrades(home),
    clusters,
    nodesPerCluster: shape.nodes,
    accounts: loadDevAccounts(home),
    peerIds: new Map(nodes.map((name) => [name, peerIdIn(join(home, name))])),
    fresh: false,
  };
}

/** Keys and genesis are made and judged before the first file is written or removed. */
async function createLocalNetwork(options: NetworkOptions, number: number): Promise<LocalNetwork> {
  const { home, clusters = clustersDefault, nodes: machines = 1 } = options;
  const patch = patchOf(options);
  const chain = chainFromPatch(patch, number);
  const accounts = await createDevAccounts({ clusters, prefix: chain.prefix });
  const shape = { home, clusters, nodes: machines, basePort: basePortDefault };
  const agentKeys = Array.from({ length: clusters }, createAgentKey);
  const validatorKeys = Array.from({ length: clusters }, createValidatorKey);
  const nodes = planNodes(shape).map((plan) => {
    const nodeKey = createNodeKey();
    const agentKey = defined(agentKeys[placeOf(plan.name).cluster], "each cluster has an agent");
    const validatorKey = defined(validatorKeys[placeOf(plan.name).cluster], "and one validator");
    return { ...plan, nodeKey, agentKey, validatorKey, peerId: nodeKey.peerId };
  });
  const genesis = localGenesis({
    chain,
    time: new Date().toISOString(),
    accounts,
    validators: nodes
      .filter(({ name }) => placeOf(name).machine === 0)
      .map(({ name, cluster, validatorKey, agentKey: agent }) => {
        const operator = operatorName(placeOf(name).cluster);
        const account = accounts.find((one) => one.name === operator);
        return { name: cluster, key: validatorKey, operator: account?.address ?? "", agent };
      }),
    patch,
    ...(options.sections === undefined ? {} : { sections: options.sections }),
  });
  clearNetwork(home);
  mkdirSync(home, { recursive: true });
  saveDevAccounts(home, accounts);
  for (const node of nodes) {
    await createHome({
      home: node.home,
      nodeKey: node.nodeKey,
      validatorKey: node.validatorKey,
      agentKey: node.agentKey,
      genesis,
      settings: {
        moniker: node.name,
        "rollup.sequencer": node.name === sequencerName,
        ...settingsOf(node, nodes),
      },
    });
  }
  await foundFailover(nodes);
  return {
    ...chain,
    clusters,
    nodesPerCluster: machines,
    accounts,
    peerIds: new Map(nodes.map(({ name, peerId }) => [name, peerId])),
    upgrades: [],
    fresh: true,
  };
}

/** A network that an earlier version made has no such section yet. */
function addSequencer(home: string): void {
  const path = homePaths(join(home, sequencerName)).configToml;
  if (/^\s*(?:\[\s*rollup\s*\]|rollup\s*[.=])/m.test(readFileSync(path, "utf8"))) return;
  appendFileSync(path, "\n[rollup]\nsequencer = true\n");
}

/** Removes the nodes and the development keys; a person's own keys stay. */
function clearNetwork(home: string): void {
  clearDevKeys(home);
  for (const name of nodesOfNetworkHome(home)) {
    rmSync(join(home, name), { recursive: true });
  }
  rmSync(networkPath(home), { force: true });
}

function patchOf({ genesisPatch }: NetworkOptions): ReturnType<typeof patchFromText> {
  if (genesisPatch === undefined) return {};
  return patchFromText(readPatch(genesisPatch));
}

function readPatch(path: string): string {
  try {
    return textFromFile(readFileSync(path));
  } catch (cause) {
    const why = cause instanceof ChainError ? `: ${cause.message}` : "";
    throw new NetworkError({
      code: "GENESIS_PATCH_INVALID",
      message: `the file of --genesis, ${path}, cannot be read${why}`,
      cause,
    });
  }
}

/** `pyralog-local-3` → 3 */
function numberOf(chainId: string): number {
  return Number(/-(\d{1,9})$/.exec(chainId)?.[1] ?? 0);
}

interface Shape {
  readonly clusters: number;
  /** With how many clusters it was made. */
  readonly first: number;
  /** With how many machines each of them was. */
  readonly nodes: number;
}

/** The same command starts it again, however many clusters and machines came since. */
function refuseOtherShape(options: NetworkOptions, has: Shape): void {
  const { home } = options;
  const asked = differenceOf(options, has);
  if (asked === undefined) return;
  throw new NetworkError({
    code: "NETWORK_DIFFERS",
    message:
      `there is a network in ${home}, and ${asked}; ` +
      "begin anew with --reset, or choose another --home",
  });
}

function differenceOf(options: NetworkOptions, has: Shape): string | undefined {
  const { clusters = has.clusters, nodes = has.nodes, genesisPatch } = options;
  if (clusters !== has.clusters && clusters !== has.first) {
    return `it has ${has.clusters} clusters, not ${clusters}`;
  }
  if (nodes !== has.nodes) return `its clusters have ${has.nodes} nodes each, not ${nodes}`;
  return genesisPatch === undefined ? undefined : "its genesis is made already";
}

/** `network.json` is written last: without it the homes may be fewer than they should be. */
function madeNetwork(home: string): NetworkFile {
  const file = loadNetworkFile(home);
  if (file !== undefined) return file;
  throw new NetworkError({
    code: "NETWORK_DIFFERS",
    message:
      `${home} holds nodes but no ${networkPath(home)}: it was not made to its end; ` +
      "begin anew with --reset",
  });
}

function peerIdIn(home: string): string {
  const key = loadNodeKey(homePaths(home).nodeKey);
  if (key.kind === "refused") throw new ConfigError([key.error]);
  return key.value.peerId;
}

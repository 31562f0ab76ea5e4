/** The homes of a local network. A network that grows into another mode keeps those it has. */
import { existsSync } from "node:fs";
import { defined } from "@pyralog/chain/base";
import {
  createAgentKey,
  createHome,
  createNodeKey,
  createValidatorKey,
  homePaths,
  loadNodeKey,
  loadValidatorKey,
  orThrow,
  replaceFile,
  saveSettings,
  tokenWithoutChain,
  type AgentKey,
  type Mode,
  type NodeKey,
  type ValidatorKey,
} from "@pyralog/node/config";
import { agentKeyIn } from "./agent-keys.ts";
import { settingsOf, type NodePlan, type NodeWithPeer } from "./plan.ts";

export interface PlannedHome extends NodeWithPeer {
  readonly nodeKey: NodeKey;
  /** The members of a cluster share the agent and validator keys. */
  readonly agentKey: AgentKey;
  readonly validatorKey: ValidatorKey;
}

export const sequencerName = "c0n0";

/** New keys for the nodes, except for those in `kept`, whose homes have them. */
export function planHomes(
  plans: readonly NodePlan[],
  kept: readonly string[],
): readonly PlannedHome[] {
  const clusters = Map.groupBy(plans, ({ cluster }) => cluster);
  const shared = new Map(
    [...clusters].map(([cluster, members]) => {
      const home = members.find(({ name }) => kept.includes(name))?.home;
      const agentKey = (home === undefined ? undefined : agentKeyIn([home])) ?? createAgentKey();
      const validatorKey =
        home === undefined
          ? createValidatorKey()
          : orThrow(loadValidatorKey(homePaths(home).validatorKey));
      return [cluster, { agentKey, validatorKey }];
    }),
  );
  return plans.map((plan) => {
    const nodeKey = kept.includes(plan.name)
      ? orThrow(loadNodeKey(homePaths(plan.home).nodeKey))
      : createNodeKey();
    const keys = defined(shared.get(plan.cluster), "each cluster has keys");
    return { ...plan, ...keys, nodeKey, peerId: nodeKey.peerId };
  });
}

/** @param genesis undefined in a mode without a chain */
export async function writeHomes(
  nodes: readonly PlannedHome[],
  shape: {
    readonly mode: Mode;
    readonly genesis: string | undefined;
    readonly chainEngine: string;
  },
): Promise<void> {
  const { mode, genesis } = shape;
  const engine = { "chain.engine": shape.chainEngine };
  for (const node of nodes) {
    const paths = homePaths(node.home);
    const isSequencer = mode === "network" && node.name === sequencerName;
    if (existsSync(paths.configToml)) {
      if (genesis !== undefined) replaceFile(paths.genesis, { text: genesis, mode: 0o644 });
      saveSettings(node.home, { mode, ...engine, "rollup.sequencer": String(isSequencer) });
      continue;
    }
    const token = mode === "network" ? "" : tokenWithoutChain;
    const own = {
      moniker: node.name,
      mode,
      ...engine,
      "cluster.token": token,
      // Peer exchange is unnecessary, since every peer is listed as persistent.
      "p2p.pex": false,
      "rollup.sequencer": isSequencer,
    };
    await createHome({ ...node, genesis, settings: { ...own, ...settingsOf(node, nodes) } });
  }
}

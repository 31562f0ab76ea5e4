/**
 * `pyralog cluster list`: the chain's registry, joined with what the operator's own cluster has
 * discovered. A registered cluster is recognised by its agent's signature, never by its name.
 * One without an agent, as `pyralogd init` founds it, is recognised only by its own members.
 */
import { ChainError } from "@pyralog/chain/base";
import type { etcd } from "@pyralog/chain/codec";
import { discoveryMethods, onNode, type DataNode, type DataPlace } from "@pyralog/sdk/data";
import { fetchAdmission, fetchClusters, fetchStatus, fetchValidators } from "@pyralog/sdk/client";
import { plain, type Result } from "@pyralog/sdk/text";
import { tableFromRows } from "#render";
import type { Context } from "../context.ts";
import { consensusAddressOf } from "@pyralog/sdk/staking";
import { clusterJson, statusOf } from "./join.ts";

type Known = etcd.KnownCluster;

export async function listClusters(
  context: Context,
  place: DataPlace = { endpoint: undefined },
): Promise<void> {
  const [known, chain] = await Promise.allSettled([
    fetchKnown(context, place),
    (async () => context.chain())(),
  ]);
  if (known.status === "rejected") throw known.reason;
  if (chain.status === "fulfilled") {
    return context.output.answer(
      await withRegistry(context, { ...chain.value, known: known.value }),
    );
  }
  // Clusters without a chain have no registry.
  const isChainless = known.value?.some(({ isSelf, chainId }) => isSelf && chainId === "");
  const isExpected = isChainless === true || place.endpoint !== undefined;
  if (known.value === undefined || !isExpected || context.options.node !== undefined) {
    throw chain.reason;
  }
  context.output.answer({
    json: { clusters: known.value.map(knownJson) },
    text: knownTable(known.value),
  });
}

async function withRegistry(
  context: Context,
  parts: {
    readonly chainId: string;
    readonly prefix: string;
    readonly known: readonly Known[] | undefined;
  },
): Promise<Result> {
  const { chainId, prefix, known } = parts;
  const [clusters, admission] = await Promise.all([
    fetchClusters(context.rpc),
    fetchAdmission(context.rpc),
  ]);
  const endorsed = (known ?? []).filter((one) => one.chainId === chainId && one.agent.length > 0);
  const byAgent = clusters.map((cluster) => ({
    cluster,
    found: endorsed.find(({ agent }) => context.spelled(agent, prefix).address === cluster.agent),
  }));
  const self = known?.find((one) => one.isSelf && !byAgent.some(({ found }) => found === one));
  const own = self === undefined ? undefined : await operatorOf(context, self);
  const joined = byAgent.map(({ cluster, found }) => ({
    cluster,
    found: cluster.agent === "" && cluster.operator === own ? self : found,
  }));
  const others = (known ?? []).filter((one) => !joined.some(({ found }) => found === one));
  const rows = joined.map(({ cluster, found }) => {
    const { name, region, operator } = cluster;
    return [
      plain(name).slice(0, 20),
      statusOf(cluster),
      plain(region === "" ? (found?.region ?? "") : region).slice(0, 12),
      operator.length > 24 ? `${operator.slice(0, 16)}…${operator.slice(-4)}` : operator,
      ...(known === undefined ? [] : linkCells(found)),
    ];
  });
  const head = [
    "cluster",
    "status",
    "region",
    "operator",
    ...(known === undefined ? [] : linkHead),
  ];
  const entries = joined.map(({ cluster, found }) => ({
    ...linkJson(found),
    ...clusterJson(cluster),
  }));
  return {
    json: { admission, clusters: entries, unregistered: others.map(knownJson) },
    text: [
      tableFromRows(head, rows),
      admission === "open" ? "Open: stake suffices to validate." : "A vote admits each cluster.",
      ...(others.length === 0 ? [] : ["", "Not in the registry:", knownTable(others)]),
    ].join("\n"),
  };
}

/** Undefined unless the RPC's node is a member of this cluster, and has a validator's key. */
async function operatorOf({ rpc }: Context, { nodes }: Known): Promise<string | undefined> {
  const { peerId, validatorAddress } = await fetchStatus(rpc);
  if (!nodes.some(({ id }) => id === peerId)) return undefined;
  const validators = await fetchValidators(rpc);
  return validators.find((one) => consensusAddressOf(one) === validatorAddress)?.operatorAddress;
}

/** Returns undefined if no endpoint was given and the default one does not respond. */
async function fetchKnown(
  context: Context,
  place: DataPlace,
): Promise<readonly Known[] | undefined> {
  const isNamed = place.endpoint !== undefined;
  if (!isNamed && context.options.node !== undefined) return undefined;
  try {
    const work = { place, work: (node: DataNode) => node.call(discoveryMethods.list, {}) };
    return (await onNode(context, work)).clusters;
  } catch (error) {
    if (isNamed || !(error instanceof ChainError)) throw error;
    return undefined;
  }
}

const linkHead = ["reachable", "round trip"];

function linkCells(cluster: Known | undefined): readonly string[] {
  if (cluster === undefined) return ["not found", ""];
  if (cluster.isSelf) return ["this one", ""];
  const roundTripMs = roundTripOf(cluster);
  return roundTripMs === null ? ["no", ""] : ["yes", `${roundTripMs.toFixed(1)} ms`];
}

function knownTable(clusters: readonly Known[]): string {
  const rows = clusters.map((one) => [
    plain(one.name),
    plain(one.region),
    ...linkCells(one),
    one.id,
  ]);
  return tableFromRows(["cluster", "region", ...linkHead, "id"], rows);
}

function knownJson(cluster: Known): Result["json"] {
  return { name: cluster.name, region: cluster.region, ...linkJson(cluster) };
}

/** Fields are null for a cluster that discovery has not found. */
function linkJson(cluster: Known | undefined): Result["json"] {
  if (cluster === undefined) return { id: null, reachable: null, roundTripMs: null, nodes: [] };
  const roundTripMs = roundTripOf(cluster);
  const nodes = cluster.nodes.map(({ id, address, isReachable: reachable }) => ({
    id,
    address,
    reachable,
  }));
  return {
    id: cluster.id,
    self: cluster.isSelf,
    reachable: roundTripMs !== null,
    roundTripMs,
    nodes,
  };
}

function roundTripOf({ nodes }: Known): number | null {
  const times = nodes.filter(({ isReachable }) => isReachable).map((node) => node.roundTripUs);
  return times.length === 0 ? null : Math.min(...times) / 1000;
}

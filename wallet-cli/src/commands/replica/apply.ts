/** `pyralog replica apply FILE`: makes an owner's clusters share what the file says. */
import { bytesFromText, ChainError } from "@pyralog/chain/base";
import type { etcd } from "@pyralog/chain/codec";
import {
  discoveryMethods,
  onNode,
  replicaMethods,
  shown,
  type DataNode,
  type DataPlace,
} from "@pyralog/sdk/data";
import { plain } from "@pyralog/sdk/text";
import { tableFromRows } from "#render";
import { usage } from "@pyralog/sdk/context";
import type { Context } from "../context.ts";
import { localEndpoints } from "../local-network.ts";
import { modes, types, wordFor } from "./request.ts";
import { loadTopology, type Step } from "./topology.ts";

interface Cluster {
  readonly node: DataNode;
  readonly self: etcd.KnownCluster;
  readonly replicas: readonly etcd.ReplicaStatus[];
}

type Clusters = ReadonlyMap<string, Cluster>;

type Change = {
  readonly cluster: string;
  readonly prefix: string;
  readonly action: "add" | "update" | "unchanged" | "remove" | "not in the file";
};

/** The number of each peer's nodes that a cluster keeps as seeds. */
const seedsPerCluster = 3;

export async function applyTopology(
  context: Context,
  asked: DataPlace & { readonly file: string; readonly prune: boolean },
): Promise<void> {
  const { file, prune, ...place } = asked;
  const { places, steps } = loadTopology(file, { place, local: localEndpoints(context.home) });
  const isDryRun = context.options.dryRun === true;
  const warnings: string[] = [];
  const work = async (clusters: Clusters): Promise<readonly Change[]> => {
    // Everything that can be checked is checked before the first change.
    const planned = steps.map((step) => changeOf(step, clusters));
    const others = unlisted(clusters, { steps, prune });
    if (isDryRun) return [...others, ...planned];
    await introduce(steps, clusters);
    for (const { cluster, prefix } of prune ? others : []) {
      const request = { prefix: bytesFromText(prefix), peers: [], forgets: false };
      await named(cluster, clusterOf(cluster, clusters).node.call(replicaMethods.remove, request));
    }
    for (const step of steps) {
      const { node } = clusterOf(step.cluster, clusters);
      const adding = node.call(replicaMethods.add, withIds(step, clusters));
      const { notice } = await named(step.cluster, adding);
      if (notice === "") continue;
      warnings.push(`${step.cluster}: ${notice}`);
      context.output.say(plain(`Warning: ${step.cluster}: ${notice}`));
    }
    return [...others, ...planned];
  };
  const changes = await onAll(context, { places: [...places], clusters: new Map(), work });
  const rows = changes.map(({ cluster, prefix, action }) => [
    plain(cluster),
    plain(prefix),
    action,
  ]);
  const notes = [
    ...(changes.some(({ action }) => action === "not in the file")
      ? ["--prune removes those."]
      : []),
    ...(isDryRun ? ["Nothing was changed (--dry-run)."] : []),
  ];
  context.output.answer({
    json: {
      changes,
      ...(warnings.length > 0 ? { warnings } : {}),
      ...(isDryRun ? { dryRun: true } : {}),
    },
    text: [tableFromRows(["cluster", "prefix", "change"], rows), ...notes].join("\n"),
  });
}

/** Connects to one cluster after the other, and keeps all connections while `work` runs. */
function onAll<Value>(
  context: Context,
  parts: {
    readonly places: readonly (readonly [string, DataPlace])[];
    readonly clusters: Clusters;
    readonly work: (clusters: Clusters) => Promise<Value>;
  },
): Promise<Value> {
  const { clusters, work } = parts;
  const [first, ...places] = parts.places;
  if (first === undefined) return work(clusters);
  const [name, place] = first;
  return onNode(context, {
    place,
    work: async (node) => {
      const cluster = await named(name, inspect(node));
      const twin = [...clusters].find(([, { self }]) => self.id === cluster.self.id);
      if (twin !== undefined) throw usage(`${twin[0]} and ${name} are the same cluster`);
      return onAll(context, { places, work, clusters: new Map([...clusters, [name, cluster]]) });
    },
  });
}

async function inspect(node: DataNode): Promise<Cluster> {
  const { replicas } = await node.call(replicaMethods.list, { prefix: new Uint8Array() });
  const { clusters } = await node.call(discoveryMethods.list, {});
  const self = clusters.find(({ isSelf }) => isSelf);
  if (self === undefined) throw usage("the cluster has no identity yet; try again");
  return { node, self, replicas };
}

/** @throws CommandError `USAGE` if the cluster has the prefix with another mode or home */
function changeOf(step: Step, clusters: Clusters): Change {
  const { cluster, prefix } = step;
  const found = clusterOf(cluster, clusters).replicas.find((one) => shown(one.prefix) === prefix);
  if (found === undefined) return { cluster, prefix, action: "add" };
  const wanted = withIds(step, clusters);
  if (found.homeId !== wanted.home && found.homeId !== "" && wanted.home !== "") {
    throw usage(
      `${cluster} has ${found.homeName} as the home of ${prefix}; correct the file, or run ` +
        `\`pyralog replica promote\` at ${step.request.home} first`,
    );
  }
  if (found.mode !== wanted.mode || found.type !== wanted.type) {
    const [mode, type] = [wordFor(found.mode, modes), wordFor(found.type, types)];
    throw usage(
      `${cluster} has ${prefix} as ${mode} (${type}); ` +
        "correct the file, or run `pyralog replica remove` there first",
    );
  }
  const peers = found.peers.map(({ id }) => id);
  const isSame =
    peers.toSorted().join() === wanted.peers.toSorted().join() &&
    (["quotaBytes", "skewMsMax", "evictAfterMs"] as const).every((limit) =>
      [0, found[limit]].includes(wanted[limit]),
    );
  return { cluster, prefix, action: isSame ? "unchanged" : "update" };
}

function unlisted(
  clusters: Clusters,
  { steps, prune }: { readonly steps: readonly Step[]; readonly prune: boolean },
): readonly Change[] {
  return [...clusters].flatMap(([cluster, { replicas }]) =>
    replicas
      .map(({ prefix }) => shown(prefix))
      .filter((prefix) => !steps.some((step) => step.cluster === cluster && step.prefix === prefix))
      .map((prefix): Change => ({ cluster, prefix, action: prune ? "remove" : "not in the file" })),
  );
}

/** Makes each cluster's peers its seeds, so that no node needs a setting for it. */
async function introduce(steps: readonly Step[], clusters: Clusters): Promise<void> {
  for (const [name, own] of Map.groupBy(steps, ({ cluster }) => cluster)) {
    const { node } = clusterOf(name, clusters);
    for (const peer of new Set(own.flatMap(({ request }) => request.peers))) {
      const nodes = clusterOf(peer, clusters).self.nodes.filter(({ isReachable }) => isReachable);
      for (const { id, address } of nodes.slice(0, seedsPerCluster)) {
        await named(name, node.call(discoveryMethods.addSeed, { seed: `${id}@${address}` }));
      }
    }
  }
}

/** Ids came from the clusters themselves, so a stranger that uses the same name gets nothing. */
function withIds({ request }: Step, clusters: Clusters): etcd.ReplicaAddRequest {
  const idOf = (name: string): string => (name === "" ? "" : clusterOf(name, clusters).self.id);
  return { ...request, peers: request.peers.map(idOf), home: idOf(request.home) };
}

function clusterOf(name: string, clusters: Clusters): Cluster {
  const cluster = clusters.get(name);
  if (cluster === undefined) throw usage(`"${name}" is not listed in clusters`);
  return cluster;
}

async function named<Value>(cluster: string, call: Promise<Value>): Promise<Value> {
  try {
    return await call;
  } catch (error) {
    if (!(error instanceof ChainError)) throw error;
    const { code, facts } = error;
    throw new ChainError({ code, facts, message: `${cluster}: ${error.message}`, cause: error });
  }
}

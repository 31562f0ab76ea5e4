/** Merges what discovery and the nodes themselves say into the explorer's map. */
import type { etcd } from "@pyralog/chain/codec";
import type { MapCluster, MapMember, NetworkMap, NodeView } from "@pyralog/explorer/api";

export interface MapSources {
  readonly own: NodeView;
  readonly known: readonly etcd.KnownCluster[];
  /** The last view of each node in `explorer.peers`, and whether it still answers. */
  readonly peers: readonly { readonly view: NodeView; readonly isLive: boolean }[];
}

const noRoles = { isLeader: false, isLearner: false, isSigner: false } as const;

/** Without details, it holds only what anybody can learn by gossip. */
export function mergeMap(sources: MapSources, hasDetails: boolean): NetworkMap {
  const clusters = new Map(sources.known.map((known) => [known.id, fromGossip(known)]));
  const { own, peers } = sources;
  if (hasDetails) {
    const all = [{ view: own, isLive: true }, ...peers].filter(
      ({ view }) => view.cluster.id !== "",
    );
    for (const [id, views] of Map.groupBy(all, ({ view }) => view.cluster.id)) {
      const cluster = fromViews(views, clusters.get(id));
      if (cluster !== undefined) clusters.set(id, { ...cluster, isSelf: id === own.cluster.id });
    }
  }
  const sorted = [...clusters.values()].toSorted((one, other) =>
    one.name.localeCompare(other.name, "en", { numeric: true }),
  );
  return { clusters: sorted };
}

function fromGossip({ id, name, region, isSelf, nodes }: etcd.KnownCluster): MapCluster {
  const members = nodes
    .map((node) => ({ ...noRoles, id: node.id, name: "", isReachable: node.isReachable }))
    .toSorted((one, other) => (one.id < other.id ? -1 : 1));
  return { id, name, region, isSelf, hasDetails: false, members, links: [] };
}

function fromViews(
  views: MapSources["peers"],
  gossip: MapCluster | undefined,
): MapCluster | undefined {
  const live = views.filter(({ isLive }) => isLive).map(({ view }) => view);
  // The leader runs the replication links, so its view of them is the current one.
  const best = live.find((view) => selfIn(view)?.isLeader === true) ?? live[0] ?? views[0]?.view;
  if (best === undefined) return undefined;
  const members = best.cluster.members.map((member): MapMember => {
    const own = views.find(({ view }) => view.node === member.id);
    const heard = gossip?.members.find(({ id }) => id === member.id)?.isReachable ?? null;
    const isReachable = own?.isLive === true ? true : (own?.isLive ?? heard);
    if (isReachable === false) return { ...member, isReachable, isLeader: false, isSigner: false };
    const isSigner = own === undefined ? member.isSigner : selfIn(own.view)?.isSigner === true;
    return { ...member, isReachable, isSigner };
  });
  return {
    ...best.cluster,
    members: members.toSorted((one, other) => (one.name + one.id < other.name + other.id ? -1 : 1)),
    links: live.length === 0 ? [] : best.cluster.links,
  };
}

function selfIn({ node, cluster }: NodeView): MapMember | undefined {
  return cluster.members.find(({ id }) => id === node);
}

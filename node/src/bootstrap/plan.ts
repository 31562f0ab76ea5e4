/** Pure decisions of a node: whether to found a cluster, to join one, or to drop its data. */
import { supersedes } from "#cluster/drivers";
import type { Status, View } from "./status.ts";

export interface Situation {
  readonly self: Status;
  /** The recent statuses of the listed nodes and of the cluster's members, without this one. */
  readonly peers: readonly Status[];
  /** Whether `found_until` is still ahead. */
  readonly mayFound: boolean;
}

export interface Wait {
  readonly kind: "wait";
  readonly reason: string;
}

export const wait = (reason: string): Wait => ({ kind: "wait", reason });

const restoreAdvice =
  "stop the member with the newest data, and run `pyralogd backup FILE` and " +
  "`pyralogd restore FILE --replace` there; the others then rejoin by themselves";

/**
 * What a node without data does. Founding needs every listed node, not a majority: the one that is
 * silent may hold the only copy of a cluster.
 */
export function firstStep(situation: Situation): Wait | { readonly kind: "found" | "join" } {
  const { self, mayFound } = situation;
  if (!self.list.includes(self.address)) return wait(`${self.address} is not in the list`);
  const listed = listedIn(situation);
  if (listed.some(({ view }) => view?.isServing === true)) return { kind: "join" };
  const holders = listed.filter(({ isBlank }) => !isBlank);
  if (holders.length > 0) {
    return wait(
      `the cluster of ${addressesOf(holders)} has no leader yet. If it has lost its majority ` +
        `for good, ${restoreAdvice}`,
    );
  }
  const silent = self.list.filter((one) => !listed.some(({ address }) => address === one));
  if (silent.length > 0) return wait(`no answer yet from ${silent.join(", ")}`);
  const difference = listDifference(self, listed);
  if (difference !== undefined) return difference;
  const [founder] = self.list;
  if (founder !== self.address) return wait(`no member has data, and ${founder} is the founder`);
  if (mayFound) return { kind: "found" };
  return wait(
    "no member has data. If it is lost, restore a backup on one member. To found an empty " +
      "cluster, set found_until in the bootstrap file to a time in the next hour",
  );
}

/**
 * Whether `validator resume` has begun a new sign group on a listed node. Members of the old one
 * may start first, and would sign beside it until they reach that node.
 */
export function isSignGroupReplaced(situation: Situation): boolean {
  const own = situation.self.signGeneration;
  return own > 0 && listedIn(situation).some(({ signGeneration }) => signGeneration > own);
}

/** Why this running node must set its data aside and start as a new member, if so. */
export function rejoinReason(situation: Situation): string | undefined {
  const { self } = situation;
  const own = self.view;
  if (own === undefined || !self.list.includes(self.address)) return undefined;
  if (own.isJoining) {
    return firstStep(situation).kind === "found" ? "it is to found the cluster" : undefined;
  }
  const serving = listedIn(situation).flatMap(({ view, address }) =>
    view?.isServing === true ? { view, address } : [],
  );
  for (const { view, address } of serving) {
    if (supersedes(view.lineage, own.lineage)) return `the cluster was restored on ${address}`;
    if (isForeign(own, view)) continue;
    if (own.isLost) return "it has lost data";
    const isListed = view.members.some(({ node }) => node === self.node);
    // A view from before this node's addition has a lower index.
    if (!isListed && view.index >= own.index) return "it was removed from the cluster";
  }
  return undefined;
}

/** Why this running node should get no clients, if so. The chain has no say in it. */
export function unreadyReason(situation: Situation): string | undefined {
  const { self } = situation;
  const { view } = self;
  if (view === undefined) return "the node is starting";
  if (view.isJoining) return "it waits for the leader to add it and send the data";
  if (view.isLost) return `it has lost data. If no majority is left, ${restoreAdvice}`;
  if (view.isDamaged) return "its data is damaged; its log has the remedy";
  const own = view.members.find(({ node }) => node === self.node);
  if (own === undefined) return "it is no member any more";
  if (own.isLearner) return "it is catching up as a learner";
  if (!view.isServing) return `it has no leader. If the majority is lost, ${restoreAdvice}`;
  const rivals = foreignIn(situation).filter(
    (peer) => peer.view?.isServing === true && !supersedes(view.lineage, peer.view.lineage),
  );
  const isMajority = 2 * view.members.length > self.list.length;
  if (rivals.length > 0 && !isMajority) return foreignReason(rivals);
  return view.isOpen ? undefined : "its data port opens once the cluster is set up";
}

/** The listed nodes that have answered, this one included. */
export function listedIn({ self, peers }: Situation): readonly Status[] {
  return [self, ...peers].filter(({ address }) => self.list.includes(address));
}

export function foreignIn(situation: Situation): readonly Status[] {
  const own = situation.self.view;
  if (own === undefined) return [];
  return listedIn(situation).filter(({ view }) => view !== undefined && isForeign(own, view));
}

export function foreignReason(foreign: readonly Status[]): string {
  return (
    `${addressesOf(foreign)} holds another cluster. Stop the nodes whose data is not needed, and ` +
    "run `pyralogd cluster reset` on each"
  );
}

export function listDifference(self: Status, others: readonly Status[]): Wait | undefined {
  const other = others.find(({ list }) => list.join() !== self.list.join());
  if (other === undefined) return undefined;
  return wait(
    `${other.address} lists ${other.list.join(", ")}, and this node ${self.list.join(", ")}; ` +
      "give all of them the same members in the same order",
  );
}

function isForeign(own: View, other: View): boolean {
  return own.clusterId !== 0n && other.clusterId !== 0n && own.clusterId !== other.clusterId;
}

function addressesOf(statuses: readonly Status[]): string {
  return statuses.map(({ address }) => address).join(", ");
}

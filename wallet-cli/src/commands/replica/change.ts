/** `pyralog replica add | remove | promote`, each sent to the operator's own cluster. */
import type { etcd } from "@pyralog/chain/codec";
import {
  discoveryMethods,
  onNode,
  replicaMethods,
  type DataNode,
  type DataPlace,
} from "@pyralog/sdk/data";
import { plain } from "@pyralog/sdk/text";
import { usage } from "@pyralog/sdk/context";
import type { Context } from "../context.ts";
import { isDryRun } from "../data/on-node.ts";
import { addRequestFrom, prefixFrom, type ReplicaWords } from "./request.ts";
import { replicaJson, replicaText } from "./show.ts";

interface Peers {
  /** Names, ids or `NODE_ID@HOST:PORT`; each text may hold several, with commas. */
  readonly peers: readonly string[];
}

const progressEveryMs = 5_000;

export async function addReplica(
  context: Context,
  asked: DataPlace & Peers & ReplicaWords,
): Promise<void> {
  const request = addRequestFrom(asked);
  const named = peersIn(asked);
  if (named.length === 0) throw usage("name the other clusters: --with c1 c2");
  const change = `share ${asked.prefix} with ${named.join(", ")} (${asked.mode})`;
  if (isDryRun(context, change)) return;
  const work = async (node: DataNode): Promise<etcd.ReplicasResponse> => {
    const peers: string[] = [];
    for (const peer of named) peers.push(await clusterAt(node, peer));
    const home = await clusterAt(node, request.home);
    return node.call(replicaMethods.add, { ...request, peers, home });
  };
  const { replicas, notice } = await onNode(context, { place: asked, work });
  if (notice !== "") context.output.say(`Warning: ${plain(notice)}`);
  const reminder = "Each of the other clusters must add the prefix too, and name this one.";
  context.output.answer({
    json: { replicas: replicas.map(replicaJson), ...(notice === "" ? {} : { warning: notice }) },
    text: [...replicas.map(replicaText), reminder].join("\n"),
  });
}

export async function removeReplica(
  context: Context,
  asked: DataPlace & Peers & { readonly prefix: string; readonly forget?: boolean },
): Promise<void> {
  const request = {
    prefix: prefixFrom(asked.prefix),
    peers: peersIn(asked),
    forgets: asked.forget === true,
  };
  const whom = request.peers.length === 0 ? "all clusters" : request.peers.join(", ");
  if (isDryRun(context, `stop sharing ${asked.prefix} with ${whom}`)) return;
  const { replicas, notice } = await onNode(context, {
    place: asked,
    work: (node) => node.call(replicaMethods.remove, request),
  });
  const ended = `${asked.prefix} is no longer replicated here. Keys that are stored here stay.`;
  context.output.answer({
    json: { replicas: replicas.map(replicaJson) },
    text:
      replicas.length === 0
        ? `${ended} ${plain(notice)}`.trim()
        : replicas.map(replicaText).join("\n"),
  });
}

export async function promoteReplica(
  context: Context,
  asked: DataPlace & { readonly prefix: string; readonly force: boolean; readonly drop: boolean },
): Promise<void> {
  const { prefix, force: isForced, drop: dropsOldCopy } = asked;
  const request = { prefix: prefixFrom(prefix), isForced, dropsOldCopy };
  if (isDryRun(context, `make this cluster the home of ${prefix}`)) return;
  if (isForced) {
    await context.prompter.confirm(
      `Writes to ${prefix} that the old home acknowledged but did not replicate will be lost ` +
        "here. The old home reports them when it returns (`pyralog data conflicts`). Go on?",
    );
  }
  const work = async (node: DataNode): Promise<etcd.ReplicaPromoteResponse> => {
    const timer = setInterval(
      () => void sayProgress(context, { node, ...request }),
      progressEveryMs,
    );
    return node.call(replicaMethods.promote, request).finally(() => clearInterval(timer));
  };
  const { replica, oldHomeName, mayBeLost } = await onNode(context, { place: asked, work });
  const moved =
    oldHomeName === ""
      ? `This cluster is already the home of ${prefix}.`
      : `The home of ${prefix} moved from ${plain(oldHomeName)} to this cluster.`;
  context.output.answer({
    json: {
      replica: replica === undefined ? null : replicaJson(replica),
      oldHome: oldHomeName === "" ? null : oldHomeName,
      mayBeLost: mayBeLost === "" ? null : mayBeLost,
    },
    text: [moved, plain(mayBeLost)].filter((line) => line !== "").join("\n"),
  });
}

async function sayProgress(
  context: Context,
  { node, prefix }: { readonly node: DataNode; readonly prefix: Uint8Array },
): Promise<void> {
  // The promotion itself reports a failure of the connection.
  const answer = await node.call(replicaMethods.list, { prefix }).catch(() => undefined);
  const [replica] = answer?.replicas ?? [];
  if (replica !== undefined) context.output.say(`Promoting: ${replica.keys} keys are here.`);
}

function peersIn({ peers }: Peers): readonly string[] {
  return peers.flatMap((text) => text.split(",")).filter((text) => text !== "");
}

/** Resolves a node address to its cluster, and adds it as a seed of this cluster. */
async function clusterAt(node: DataNode, named: string): Promise<string> {
  if (!/^\w{52}@/.test(named)) return named;
  const { cluster } = await node.call(discoveryMethods.addSeed, { seed: named });
  return cluster?.id ?? named;
}

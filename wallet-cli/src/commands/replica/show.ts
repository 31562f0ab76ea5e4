import { bytesFromText } from "@pyralog/chain/base";
import type { etcd } from "@pyralog/chain/codec";
import { bytesJson, onNode, replicaMethods, shown, type DataPlace } from "@pyralog/sdk/data";
import { plain, type Result } from "@pyralog/sdk/text";
import { tableFromRows } from "#render";
import { usage } from "@pyralog/sdk/context";
import type { Context } from "../context.ts";
import { modes, types, wordFor } from "./request.ts";

const none = "No prefix is replicated; `pyralog replica add` shares one with other clusters.";

export async function listReplicas(context: Context, place: DataPlace): Promise<void> {
  const replicas = await fetchReplicas(context, { ...place, prefix: "" });
  const rows = replicas.map((replica) => [
    plain(shown(replica.prefix)),
    modeText(replica),
    replica.role,
    replica.homeName === "" ? "-" : plain(replica.homeName),
    replica.peers.map(({ name }) => plain(name)).join(", "),
  ]);
  context.output.answer({
    json: { replicas: replicas.map(replicaJson) },
    text:
      rows.length === 0 ? none : tableFromRows(["prefix", "mode", "role", "home", "with"], rows),
  });
}

export async function showReplicas(
  context: Context,
  asked: DataPlace & { readonly prefix: string },
): Promise<void> {
  const replicas = await fetchReplicas(context, asked);
  if (replicas.length === 0 && asked.prefix !== "") {
    throw usage(`${asked.prefix} is not a replicated prefix; \`pyralog replica list\` shows them`);
  }
  context.output.answer({
    json: { replicas: replicas.map(replicaJson) },
    text: replicas.length === 0 ? none : replicas.map(replicaText).join("\n\n"),
  });
}

export function replicaJson(replica: etcd.ReplicaStatus): Result["json"] {
  const { prefix, mode, type, homeId, homeName, peers, ...rest } = replica;
  return {
    ...bytesJson("prefix", prefix),
    mode: wordFor(mode, modes),
    type: wordFor(type, types),
    home: homeId === "" ? null : { id: homeId, name: homeName },
    ...rest,
    peers: peers.map(({ heardAtMs, ...peer }) => ({
      ...peer,
      heardAt: heardAtMs === 0 ? null : new Date(heardAtMs).toISOString(),
    })),
  };
}

export function replicaText(replica: etcd.ReplicaStatus): string {
  const { role, homeName, epoch, keys, bytes, quotaBytes, peers } = replica;
  const home = homeName === "" ? "" : `, home ${plain(homeName)} (epoch ${epoch})`;
  const counts = (["tombstones", "conflicts", "unreplicated"] as const)
    .filter((name) => replica[name] > 0)
    .map((name) => `, ${replica[name]} ${name}`);
  const rows = peers.map(({ name, id, state, isEvicted, backlog, lagMs }) => [
    plain(name),
    isEvicted ? `${state}, evicted` : state,
    String(backlog),
    `${lagMs} ms`,
    id,
  ]);
  const details = peers.filter(({ detail }) => detail !== "");
  return [
    `${plain(shown(replica.prefix))}: ${modeText(replica)}, role ${role}${home}`,
    `${keys} keys, ${bytes} of ${quotaBytes} bytes${counts.join("")}`,
    tableFromRows(["peer", "state", "backlog", "lag", "id"], rows),
    ...details.map(({ name, detail }) => plain(`${name}: ${detail}`)),
  ].join("\n");
}

function modeText({ mode, type }: etcd.ReplicaStatus): string {
  const word = wordFor(mode, modes);
  return word === "active-active" ? `${word} (${wordFor(type, types)})` : word;
}

async function fetchReplicas(
  context: Context,
  { prefix, ...place }: DataPlace & { readonly prefix: string },
): Promise<readonly etcd.ReplicaStatus[]> {
  const request = { prefix: bytesFromText(prefix) };
  const answer = await onNode(context, {
    place,
    work: (node) => node.call(replicaMethods.list, request),
  });
  return answer.replicas;
}

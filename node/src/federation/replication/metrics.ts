/** Replication and shard moves in Prometheus' text format. Any member has them, from its state. */
import { latin1FromBytes } from "@pyralog/chain/base";
import type { etcd } from "@pyralog/chain/codec";
import type { KeyValueMachine } from "#cluster/machine";
import { describePrefix, describeRange, rangeOfMove } from "#cluster/replicas";

const connected = new Set(["copying", "streaming", "connected", "delayed"]);

export function replicationMetrics(statuses: readonly etcd.ReplicaStatus[]): string {
  const labelled = statuses.map((status) => ({
    status,
    prefix: describePrefix({ key: latin1FromBytes(status.prefix) }),
  }));
  const ofPrefixes = (read: (status: etcd.ReplicaStatus) => number): readonly string[] =>
    labelled.map(({ status, prefix }) => `{prefix="${prefix}"} ${read(status)}`);
  const ofPeers = (read: (peer: etcd.ReplicaPeer) => number): readonly string[] =>
    labelled.flatMap(({ status, prefix }) =>
      status.peers.map(
        (one) => `{prefix="${prefix}",peer="${describePrefix({ key: one.name })}"} ${read(one)}`,
      ),
    );
  const table = [
    [
      "lag_seconds",
      "Age of the oldest change that a peer has not acknowledged.",
      ofPeers(({ lagMs }) => lagMs / 1000),
    ],
    [
      "backlog",
      "Transactions that a peer has not acknowledged.",
      ofPeers(({ backlog }) => backlog),
    ],
    [
      "peer_up",
      "1 if the link from a peer is connected.",
      ofPeers(({ state }) => Number(connected.has(state))),
    ],
    [
      "conflicts_total",
      "Concurrent writes that lost or became siblings.",
      ofPrefixes(({ conflicts }) => conflicts),
    ],
    [
      "unreplicated_total",
      "Writes discarded after a forced promotion.",
      ofPrefixes(({ unreplicated }) => unreplicated),
    ],
    [
      "tombstones",
      "Deletions that are kept for peers.",
      ofPrefixes(({ tombstones }) => tombstones),
    ],
    ["bytes", "Size of a prefix, as its quota counts it.", ofPrefixes(({ bytes }) => bytes)],
  ] as const;
  return table
    .map(([suffix, help, samples]) => family(`pyralog_replication_${suffix}`, { help, samples }))
    .join("");
}

/** Every shard reports a move in progress, and the one that receives the keys its progress. */
export function shardMoveMetrics(machine: Pick<KeyValueMachine, "replicas" | "shards">): string {
  const { shards } = machine.replicas.routes;
  const { map, self } = shards.state;
  const nameOf = (id: string): string => describePrefix({ key: shards.get(id)?.name ?? id });
  const moves = (map.move === undefined ? [] : [map.move]).map((move) => {
    const { number, from, to } = move;
    const key = describeRange(rangeOfMove(move));
    const labels = `{move="${number}",prefix="${key}",from="${nameOf(from)}",to="${nameOf(to)}"}`;
    return { labels, isTarget: to === self };
  });
  const copied = machine.shards.moves.transfer?.bytes ?? shards.moving?.bytes ?? 0;
  return (
    family("pyralog_shard_move", {
      help: "1 while a prefix moves between shards.",
      samples: moves.map(({ labels }) => `${labels} 1`),
    }) +
    family("pyralog_shard_move_copied_bytes", {
      help: "What this shard has received of a prefix that moves to it.",
      samples: moves.filter(({ isTarget }) => isTarget).map(({ labels }) => `${labels} ${copied}`),
    })
  );
}

export function shardCommitMetrics(inDoubt: number): string {
  const help = "Parts of transactions across shards that have waited over a second for a decision.";
  return family("pyralog_shard_parts_in_doubt", { help, samples: [` ${inDoubt}`] });
}

function family(
  name: string,
  { help, samples }: { readonly help: string; readonly samples: readonly string[] },
): string {
  const type = name.endsWith("_total") ? "counter" : "gauge";
  const lines = samples.map((sample) => `${name}${sample}\n`);
  return `# HELP ${name} ${help}\n# TYPE ${name} ${type}\n${lines.join("")}`;
}

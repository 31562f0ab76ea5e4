/** Lag, backlog and conflicts in Prometheus' text format. Any member has them, from its state. */
import { latin1FromBytes } from "@pyralog/chain/base";
import type { etcd } from "@pyralog/chain/codec";
import { describePrefix } from "#cluster/replicas";

const connected = new Set(["copying", "streaming", "connected", "delayed"]);

export function replicationMetrics(statuses: readonly etcd.ReplicaStatus[]): string {
  if (statuses.length === 0) return "";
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
  const families = table.map(([suffix, help, samples]) => {
    const name = `pyralog_replication_${suffix}`;
    const type = name.endsWith("_total") ? "counter" : "gauge";
    const lines = samples.map((sample) => `${name}${sample}\n`);
    return `# HELP ${name} ${help}\n# TYPE ${name} ${type}\n${lines.join("")}`;
  });
  return families.join("");
}

/** `/metrics` in Prometheus' text format: those of etcd's metrics that mean the same here. */
import { statusName } from "@pyralog/grpc";
import { emptyBytes } from "@pyralog/chain/base";
import { replicationMetrics } from "#federation/replication";
import type { ClusterHandler } from "../cluster-handler.ts";
import type { Calls } from "#api/grpc";
import { versions } from "../services/maintenance.ts";
import type { Reply } from "./reply.ts";

type Sample = readonly [labels: string, value: number | bigint | boolean];

export function metricsReply(handler: ClusterHandler, calls: Calls): Reply {
  const families = [...memberFamilies(handler), ...storeFamilies(handler), ...callFamilies(calls)];
  const replicas = handler.replicator?.admin.list(emptyBytes) ?? [];
  const replication = replicas.length === 0 ? "" : replicationMetrics(replicas);
  const headers = { "Content-Type": "text/plain; version=0.0.4; charset=utf-8" };
  return { status: 200, body: [...families, replication, ...processFamilies()].join(""), headers };
}

function memberFamilies({ backend }: ClusterHandler): readonly string[] {
  const { leader, isLearner, raftIndex, raftAppliedIndex } = backend.status();
  const { memberId } = backend.header();
  return [
    family("etcd_server_version", {
      help: "The version of etcd whose API is served.",
      samples: [[`{server_version="${versions.api}"}`, 1]],
    }),
    family("etcd_server_id", {
      help: "The id of this member, in hexadecimal.",
      samples: [[`{server_id="${memberId.toString(16)}"}`, 1]],
    }),
    gauge("etcd_server_has_leader", ["1 if this member knows a leader.", leader !== 0n]),
    gauge("etcd_server_is_leader", ["1 if this member leads.", leader === memberId]),
    gauge("etcd_server_is_learner", ["1 if this member has no vote.", isLearner]),
    gauge("etcd_server_proposals_committed_total", ["The last committed log index.", raftIndex]),
    gauge("etcd_server_proposals_applied_total", ["The last applied log index.", raftAppliedIndex]),
  ];
}

function storeFamilies({ backend, watchQuota }: ClusterHandler): readonly string[] {
  const { sizeBytes, sizeInUseBytes, revision } = backend.machine;
  const { quotaBytes } = backend.status();
  return [
    gauge("etcd_server_quota_backend_bytes", ["The quota of the data.", quotaBytes]),
    gauge("etcd_mvcc_db_total_size_in_bytes", ["Bytes that count against the quota.", sizeBytes]),
    gauge("etcd_mvcc_db_total_size_in_use_in_bytes", ["Bytes of live data.", sizeInUseBytes]),
    gauge("etcd_debugging_mvcc_current_revision", ["The current revision.", revision]),
    gauge("etcd_debugging_mvcc_watcher_total", ["Watches on this member.", watchQuota.watches]),
  ];
}

function callFamilies(calls: Calls): readonly string[] {
  const [started, handled]: [Sample[], Sample[]] = [[], []];
  for (const [path, counts] of calls.counts) {
    const [, service, method] = path.split("/");
    const kind = typeOf(path, calls);
    const labels = `grpc_method="${method}",grpc_service="${service}",grpc_type="${kind}"`;
    started.push([`{${labels}}`, counts.started]);
    for (const [status, count] of counts.handled) {
      handled.push([`{grpc_code="${statusName(status)}",${labels}}`, count]);
    }
  }
  const type = "counter";
  return [
    family("grpc_server_started_total", { help: "Calls begun.", type, samples: started }),
    family("grpc_server_handled_total", { help: "Calls ended.", type, samples: handled }),
  ];
}

function typeOf(path: string, calls: Calls): string {
  if (calls.method(path)?.kind === "unary") return "unary";
  return /\/(?:Snapshot|Observe)$|Health\/Watch$/.test(path) ? "server_stream" : "bidi_stream";
}

function processFamilies(): readonly string[] {
  const { user, system } = process.cpuUsage();
  const startSecond = Math.round(Date.now() / 1000 - process.uptime());
  return [
    gauge("process_resident_memory_bytes", ["Memory of the node.", process.memoryUsage.rss()]),
    gauge("process_start_time_seconds", ["When the node started, in Unix time.", startSecond]),
    family("process_cpu_seconds_total", {
      help: "Processor time of the node.",
      type: "counter",
      samples: [["", (user + system) / 1e6]],
    }),
  ];
}

function gauge(name: string, [help, value]: readonly [string, Sample[1]]): string {
  return family(name, { help, samples: [["", value]] });
}

function family(
  name: string,
  metric: { readonly help: string; readonly type?: string; readonly samples: readonly Sample[] },
): string {
  const { help, type = "gauge", samples } = metric;
  const lines = samples.map(([labels, value]) => `${name}${labels} ${Number(value)}\n`);
  return `# HELP ${name} ${help}\n# TYPE ${name} ${type}\n${lines.join("")}`;
}

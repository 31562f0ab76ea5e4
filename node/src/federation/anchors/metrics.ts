import type { etcd } from "@pyralog/chain/codec";

/** In Prometheus's text format; empty for a cluster without logs. */
export function anchorMetrics(standings: readonly etcd.HistoryAnchoring[]): string {
  if (standings.length === 0) return "";
  const name = "pyralog_history_logs_unanchorable";
  const help = "History logs that the cluster cannot anchor on the chain.";
  const count = standings.filter(({ problem }) => problem !== "").length;
  return `# HELP ${name} ${help}\n# TYPE ${name} gauge\n${name} ${count}\n`;
}

/** Why a node has no certificate, from the log with which it refused the query. */
export function absenceFromLog(log: string): string {
  return log.startsWith("unknown query path")
    ? 'this chain has no checkpoints: they begin with the upgrade "proofs"'
    : log.replace(/^rpc error: code = \w+ desc = (.*): [a-z ]+$/, "$1");
}

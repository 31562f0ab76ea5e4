/** The data port keeps etcd's error messages, which clients match on. The wallet adds advice. */
import { ChainError } from "@pyralog/chain/base";
import { usage } from "#context";

const remedies = new Map([
  [
    "database space exceeded",
    "The cluster is out of space: raise cluster.quota_bytes or add disk, or else delete records " +
      "and run `etcdctl compact REVISION` and `etcdctl defrag`. Then run `etcdctl alarm disarm`",
  ],
  [
    "cluster has not caught up with the chain",
    "Try again. If it lasts, the node's log names the cause, such as a missing or replaced " +
      "config/agent_key.json after a restore",
  ],
  [
    "authentication failed",
    "If the command also signs, --user-password-file gives a password that is not the key's",
  ],
  ["key is held by a transaction across clusters", "Try again once the chain has decided it"],
  ["unknown service pyralog.cluster.v1.Shards", "This is etcd or an older node: it has no shards"],
  ["unknown service pyralog.cluster.v1.Tables", "This is etcd or an older node: it has no tables"],
  [
    "unknown service pyralog.cluster.v1.History",
    "This is etcd or an older node: it has no history",
  ],
  ["no logged prefix holds this key", "`pyralog history list` shows the logs that you may read"],
  ["no table has this name", "`pyralog table list` shows those that you may read"],
  ["a table has this name already", "Change it with `pyralog table alter`, or drop it first"],
  ["does not fit a strict table", "`pyralog table show` has its columns"],
  [
    "unknown service pyralog.cluster",
    "This is etcd itself; name the node's data port, its cluster.proxy_laddr, with --endpoint",
  ],
  ["transaction is not in doubt", "`pyralog cluster in-doubt` lists those that are"],
]);

export const rootRole = "the role root";

/** @param needs the permissions of a command that uses keys which its arguments do not name */
export function explained(error: unknown, needs?: string): unknown {
  if (!(error instanceof ChainError)) return error;
  const { code, message, facts } = error;
  if (message.includes("user name is empty")) {
    return usage("the cluster has users; name one with --user NAME");
  }
  const command = needs === rootRole ? "user grant-role" : "role grant-permission --prefix";
  const remedy =
    needs !== undefined && message.includes("permission denied")
      ? `The user needs ${needs}: see \`etcdctl ${command}\``
      : [...remedies].find(([refusal]) => message.includes(refusal))?.[1];
  if (remedy === undefined) return error;
  return new ChainError({ code, message: `${message}. ${remedy}`, facts, cause: error });
}

/** `pyralogd cluster reset`: sets a stopped member's records aside. */
import { loadConfig, requireNodeHome, saveSettings } from "#config";
import { showNodeId } from "../show-node-id.ts";
import { foundCluster, inspectData, setAside } from "./data-directory.ts";
import { refuseExternal } from "./refuse-external.ts";

export interface ResetClusterOptions {
  readonly home: string;
  /** Create a new, empty cluster instead of waiting to join one. */
  readonly newCluster?: boolean | undefined;
  readonly json?: boolean | undefined;
}

/** @throws CommandError `HOME_IN_USE`, `ENGINE_OUTSIDE`, with nothing changed */
export async function resetCluster({
  home,
  newCluster,
  json,
}: ResetClusterOptions): Promise<string> {
  requireNodeHome(home);
  const config = loadConfig({ home, environment: process.env });
  refuseExternal(config, () => "manage its members with etcdctl");
  const found = await inspectData(config);
  const made =
    newCluster === true
      ? await foundCluster(config, { found, file: undefined, fence: false })
      : undefined;
  // In a home from an earlier release, only `cluster.join` prevents bootstrapping a new cluster.
  saveSettings(
    home,
    made === undefined
      ? { "cluster.join": "true" }
      : { "cluster.join": "false", "cluster.members": "" },
  );
  const previous = made === undefined ? setAside(config, found) : made.previous;
  const nodeId = showNodeId(home);
  if (json === true) return JSON.stringify({ nodeId, newCluster: made !== undefined, previous });
  const next =
    made === undefined
      ? [
          "Run this on a running member (`remove` only if it lists the node), then start the node:",
          `pyralogd cluster member remove ${nodeId}`,
          `pyralogd cluster member add ${nodeId}@HOST:PORT`,
        ]
      : [
          "This node is the only member of a new, empty cluster. Authentication is off, and " +
            "it has no grants or replicated prefixes. Former members are not fenced.",
          "If it was a shard, run `pyralog shard remove NAME --force` and `shard add` at the root.",
          ...(made.signing === undefined ? [] : [made.signing]),
        ];
  return [
    ...(previous === undefined ? [] : [`The previous records are in ${previous}.`]),
    ...next,
  ].join("\n");
}

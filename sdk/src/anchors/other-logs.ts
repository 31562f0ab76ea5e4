/** Compares the logs that a cluster has anchored with those that it has. */
import { hexFromBytes } from "@pyralog/chain/base";
import { isDeclaredLost, type anchorWires } from "@pyralog/chain/modules";
import { historyMethods, type HistoryPort } from "#history-log";

type Logs = readonly anchorWires.AnchoredLog[];

/**
 * Of the anchored logs that the cluster does not show and has not declared lost, `lacking` are
 * certainly gone. The `unlisted` ones are hidden from this user, or a shard did not answer.
 */
export async function findUnshown(
  port: HistoryPort,
  anchored: Logs,
): Promise<{ readonly lacking: Logs; readonly unlisted: Logs }> {
  let unshown: Logs = anchored.filter((log) => !isDeclaredLost(log));
  let lacking = unshown;
  // The shards answer at different moments, and a log may move between them.
  for (let left = 2; left > 0 && lacking.length > 0; left--) {
    const { logs, hidden, unreachable } = await port.call(historyMethods.list, {});
    const shown = logs.map(({ id }) => id);
    unshown = without(unshown, shown);
    lacking = unreachable.length > 0 ? [] : without(lacking, [...shown, ...hidden]);
  }
  return { lacking, unlisted: unshown.filter((log) => !lacking.includes(log)) };
}

function without(logs: Logs, ids: readonly Uint8Array[]): Logs {
  const known = new Set(ids.map((id) => hexFromBytes(id)));
  return logs.filter(({ id }) => !known.has(hexFromBytes(id)));
}

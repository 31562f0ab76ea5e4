/** Enables a log and erases a key's history. Both need the root role. */
import { ChainError } from "@pyralog/chain/base";
import type { etcd } from "@pyralog/chain/codec";
import { sleep } from "#platform";
import { fetchLog, historyMethods, logIn, malformed, type HistoryPort } from "./port.ts";

type Report = (log: etcd.HistoryLog) => void;

export interface Erased extends etcd.HistoryErasure {
  readonly log: etcd.HistoryLog;
}

const [pollMsFirst, pollMsMax] = [50, 500];
/** About half a minute. */
const silentPollsMax = 60;

/** Resolves once the records from before are in the log. Enabling a log again changes nothing. */
export async function enableHistory(
  port: HistoryPort,
  { prefix, report }: { readonly prefix: Uint8Array; readonly report?: Report },
): Promise<etcd.HistoryLog> {
  const log = logIn(await port.call(historyMethods.enable, { prefix }));
  return awaitReady(port, { log, report });
}

/**
 * Deletes the key's record, and resolves once its values and salts have left the log. `compact`
 * also compacts the whole store as far as the key's old versions need.
 */
export async function eraseHistory(
  port: HistoryPort,
  { key, compact = false }: { readonly key: Uint8Array; readonly compact?: boolean | undefined },
): Promise<Erased> {
  const response = await port.call(historyMethods.erase, { key });
  const { erasure } = response;
  if (erasure === undefined) throw malformed("the erasure");
  const log = await awaitReady(port, { log: logIn(response) });
  if (!compact || erasure.compactRevision === 0) return { ...erasure, log };
  const compaction = { revision: BigInt(erasure.compactRevision), physical: true };
  await port.call(historyMethods.compact, compaction).catch((error: unknown) => {
    if (!(error instanceof ChainError) || !error.message.includes("has been compacted"))
      throw error;
  });
  return { ...erasure, compactRevision: 0, log };
}

/** Waits for a log's import and erasures. @throws ChainError `HISTORY_STALLED` */
export async function awaitReady(
  port: HistoryPort,
  given: { readonly log: etcd.HistoryLog; readonly report?: Report | undefined },
): Promise<etcd.HistoryLog> {
  let { log } = given;
  for (let [pauseMs, silent] = [pollMsFirst, 0]; log.state !== "ready";) {
    if (silent === silentPollsMax) {
      const message = `the log's ${log.state} makes no progress; see \`etcdctl alarm list\``;
      throw new ChainError({ code: "HISTORY_STALLED", message });
    }
    given.report?.(log);
    await sleep(pauseMs);
    const { bytes } = log;
    log = await fetchLog(port, log.prefix);
    [pauseMs, silent] = [Math.min(2 * pauseMs, pollMsMax), log.bytes === bytes ? silent + 1 : 0];
  }
  return log;
}

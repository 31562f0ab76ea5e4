/** Answers the reads of the History service. Each is one short step. */
import { bytesFromLatin1, emptyBytes, latin1FromBytes, ok, refused } from "@pyralog/chain/base";
import type { Result } from "@pyralog/chain/base";
import { etcd, message, optional, string, type MessageValue } from "@pyralog/chain/codec";
import { consistencyPath, inclusionPath, treeRoot } from "@pyralog/chain/merkle";
import { ClusterError, isInside, isSingle, keyRange } from "#cluster/mvcc";
import type { History } from "./history.ts";
import { historyLimits } from "./limits.ts";
import type { StoredLog } from "./stored-log.ts";
import { namesOfKey, namesOfRange } from "./table-names.ts";

/** One request of the service, as it travels between shards. Without one, it lists the logs. */
export const historyCallWire = message("pyralog.shards.HistoryCall", {
  enable: optional(1, etcd.historyEnableRequestWire),
  erase: optional(2, etcd.historyKeyRequestWire),
  head: optional(3, etcd.historyKeyRequestWire),
  entries: optional(4, etcd.historyEntriesRequestWire),
  changes: optional(5, etcd.historyChangesRequestWire),
  inclusion: optional(6, etcd.historyInclusionRequestWire),
  consistency: optional(7, etcd.historyConsistencyRequestWire),
  /** Who enables or erases. */
  user: string(8),
});
export type HistoryCall = Partial<MessageValue<typeof historyCallWire>>;

type Answered = Result<Partial<etcd.HistoryResponse>, ClusterError>;

/** The key that selects the log; undefined for the list. */
export function keyOfCall(call: HistoryCall): Uint8Array | undefined {
  const { enable, erase, head, entries, changes, inclusion, consistency } = call;
  return enable?.prefix ?? (erase ?? head ?? entries ?? changes ?? inclusion ?? consistency)?.key;
}

export function readHistory(history: History, call: HistoryCall): Answered {
  const key = keyOfCall(call);
  if (key === undefined) {
    const served = history.served();
    const hidden = history.logs.all.filter((log) => !served.includes(log)).map(({ id }) => id);
    return ok({ logs: served.map((log) => log.described), hidden });
  }
  const found = history.find(latin1FromBytes(key));
  if (found.kind === "refused") return found;
  const read = readLog(found.value.stored, call);
  return read.kind === "refused" ? read : ok({ ...read.value, logs: [found.value.described] });
}

function readLog(log: StoredLog, call: HistoryCall): Answered {
  const { entries, changes, inclusion, consistency } = call;
  if (entries !== undefined) return ok({ records: readEntries(log, entries) });
  if (changes !== undefined) return ok(readChanges(log, changes));
  const asked = inclusion ?? consistency;
  if (asked === undefined) return ok({});
  const size = asked.size === 0 ? log.size : asked.size;
  const needed = "index" in asked ? asked.index + 1 : asked.from;
  if (size > log.size || needed > size) {
    const detail = `${Math.max(size, needed)} entries are needed, of ${Math.min(size, log.size)}`;
    return refused(new ClusterError("HISTORY_TOO_SHORT", detail));
  }
  const path =
    "index" in asked
      ? inclusionPath({ index: asked.index, size }, log.subtreeHash)
      : consistencyPath({ from: asked.from, to: size }, log.subtreeHash);
  return ok({ proof: { size, root: treeRoot(size, log.subtreeHash), path } });
}

class Page {
  readonly records: etcd.HistoryRecord[] = [];
  readonly #limit: number;
  #bytes = 0;
  #visits = 0;

  constructor(limit: number) {
    const { pageEntriesMax } = historyLimits;
    this.#limit = limit === 0 ? pageEntriesMax : Math.min(limit, pageEntriesMax);
  }

  get isFull(): boolean {
    const { pageBytesMax, pageEntriesMax } = historyLimits;
    const isLarge = this.#bytes >= pageBytesMax || this.#visits >= pageEntriesMax;
    return isLarge || this.records.length >= this.#limit;
  }

  /** Counts what was read, also if it is not given. */
  visit({ entry, value }: etcd.HistoryRecord): void {
    this.#visits++;
    this.#bytes += entry.key.length + value.length;
  }
}

function readEntries(
  log: StoredLog,
  { start, limit }: etcd.HistoryEntriesRequest,
): readonly etcd.HistoryRecord[] {
  const page = new Page(limit);
  for (let index = start; index < log.size && !page.isFull; index++) {
    const record = log.recordAt(index);
    page.visit(record);
    page.records.push(record);
  }
  return page.records;
}

/** A cursor leaves out the log's home, which a move changes. */
function readChanges(
  log: StoredLog,
  request: etcd.HistoryChangesRequest,
): Pick<etcd.HistoryResponse, "records" | "next"> {
  const { home } = log;
  const range = keyRange(request.key, request.rangeEnd);
  const revision = request.revision === 0 ? Number.MAX_SAFE_INTEGER : request.revision;
  const names = isSingle(range)
    ? namesOfKey(home, { key: range.from, revision })
    : namesOfRange(home, range);
  const cursor = home + latin1FromBytes(request.cursor.subarray(0, cursorBytesMax));
  const from = cursor > names.from ? cursor : names.from;
  const page = new Page(request.limit);
  const { records } = page;
  for (const { name, index } of log.indexed({ from, to: names.to })) {
    if (page.isFull) return { records, next: bytesFromLatin1(name.slice(home.length)) };
    const record = log.recordAt(index);
    const { entry } = record;
    page.visit(record);
    const isAsked = entry.revision <= revision && isInside(range, latin1FromBytes(entry.key));
    // The first entry is no change of a key.
    if (!isAsked || index === 0) continue;
    records.push(request.withoutValues ? { ...record, value: emptyBytes } : record);
  }
  return { records, next: emptyBytes };
}

/** Above the longest name, and below the engine's longest key. */
const cursorBytesMax = 3000;

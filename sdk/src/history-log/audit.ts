/**
 * Audits a log in two passes, each a page at a time. The first replays it in order and rebuilds its
 * tree. The second reads it key by key, beside the records.
 */
import { equalBytes } from "@pyralog/chain/base";
import type { etcd } from "@pyralog/chain/codec";
import { historyLeafHash, historyLogId, isOpenedBy } from "@pyralog/chain/history";
import { MerkleFrontier } from "@pyralog/chain/merkle";
import type { KnownHead } from "./changes.ts";
import { compareRecords, type Auditing } from "./compare-records.ts";
import { Findings, Tally, type Finding } from "./findings.ts";
import { awaitReady } from "./manage.ts";
import { fetchLog, historyMethods } from "./port.ts";

export interface AuditOptions {
  readonly prefix: Uint8Array;
  /** Fetch them before the call. Without any, the log is compared only with the records. */
  readonly heads?: readonly KnownHead[] | undefined;
  /** Counts each entry twice, once for each pass. */
  readonly report?: ((progress: { done: number; total: number }) => void) | undefined;
}

export interface Audit {
  /** With the head that was replayed. */
  readonly log: etcd.HistoryLog;
  readonly records: number;
  readonly erasedEntries: number;
  /** The entries that a known head covers. Nothing proves that later ones were not rewritten. */
  readonly witnessedEntries: number;
  /** At most 100; empty if the audit has passed. */
  readonly findings: readonly Finding[];
  readonly findingCount: number;
}

/** Clients may write meanwhile. Needs read permission for the whole prefix. */
export async function auditHistory(
  port: Auditing["port"],
  { prefix, heads = [], report }: AuditOptions,
): Promise<Audit> {
  const first = await fetchLog(port, prefix);
  const log = first.state === "importing" ? await awaitReady(port, { log: first }) : first;
  let done = 0;
  const advance = (): void => report?.({ done: ++done, total: 2 * log.size - 1 });
  const auditing = { port, log, findings: new Findings(), tally: new Tally(), advance };
  const { findings, tally } = auditing;
  if (!equalBytes(historyLogId(log) ?? log.prefix, log.id) || !isUnder(prefix, log)) {
    findings.add("log-damaged", { message: "the log's id is not that of this prefix" });
  }
  const witnessedEntries = await replay(auditing, heads);
  const counts = await compareRecords(auditing);
  if (!tally.isEven) {
    findings.add("log-damaged", { message: "the keys' entries are not those of the log" });
  }
  return {
    log,
    ...counts,
    witnessedEntries,
    findings: findings.kept,
    findingCount: findings.count,
  };
}

/** Returns the size of the largest head that the log extends. */
async function replay(auditing: Auditing, heads: readonly KnownHead[]): Promise<number> {
  const { log, findings, tally } = auditing;
  const own = heads.filter(({ logId = log.id }) => equalBytes(logId, log.id));
  if (own.length < heads.length) {
    findings.add("rewritten", {
      message: "a known head is of another log than the prefix has now",
    });
  }
  const bySize = Map.groupBy(own, ({ size }) => size);
  const tree = new MerkleFrontier();
  let witnessed = 0;
  for await (const record of entriesOf(auditing)) {
    checkEntry(auditing, { ...record, index: tree.size });
    const leafHash = historyLeafHash(record.entry);
    if (tree.size > 0) tally.add(tree.size, leafHash);
    tree.append(leafHash);
    for (const head of bySize.get(tree.size) ?? []) {
      if (equalBytes(head.root, tree.root)) witnessed = tree.size;
      else findings.add("rewritten", { message: `the log does not begin with ${describe(head)}` });
    }
    auditing.advance();
  }
  const [lost] = own.filter(({ size }) => size > tree.size).toSorted((a, b) => b.size - a.size);
  if (lost !== undefined) {
    const message = `the log has ${tree.size} entries, fewer than ${describe(lost)}`;
    findings.add("rolled-back", { message });
  }
  if (tree.size !== log.size || !equalBytes(tree.root, log.root)) {
    findings.add("log-damaged", {
      message: "the log's entries do not make the head that it states",
    });
  }
  return witnessed;
}

/** @yields the entries up to the log's head, unless the cluster withholds some */
async function* entriesOf({ port, log }: Auditing): AsyncGenerator<etcd.HistoryRecord> {
  for (let start = 0; start < log.size;) {
    const limit = log.size - start;
    const { records } = await port.call(historyMethods.entries, { key: log.prefix, start, limit });
    if (records.length === 0) return;
    yield* records.slice(0, limit);
    start += records.length;
  }
}

function checkEntry({ log, findings }: Auditing, record: etcd.HistoryRecord): void {
  const { index, entry, salt, value } = record;
  const { key, kind, revision } = entry;
  if (!isUnder(key, log) || (index === 0) !== (kind === "enable")) {
    findings.add("log-damaged", { key, message: `entry ${index} does not belong in the log` });
  }
  if (salt.length + value.length > 0 && !isOpenedBy(entry, record)) {
    const message = `the value of revision ${revision} is not the one that was logged`;
    findings.add("value-altered", { key, message });
  }
}

function isUnder(key: Uint8Array, { prefix }: etcd.HistoryLog): boolean {
  return equalBytes(key.subarray(0, prefix.length), prefix);
}

function describe({ size, anchor, file = "a known head" }: KnownHead): string {
  const where = anchor === undefined ? `of ${file}` : `anchored at height ${anchor.height}`;
  return `the ${size} entries ${where}`;
}

/**
 * Audits a log in two passes, each a page at a time. The first replays it in order and rebuilds its
 * tree. The second reads it key by key, beside the records.
 */
import { bytesFromLatin1, equalBytes, latin1FromBytes } from "@pyralog/chain/base";
import type { etcd } from "@pyralog/chain/codec";
import { historyLeafHash, historyLogId, isOpenedBy } from "@pyralog/chain/history";
import { MerkleFrontier } from "@pyralog/chain/merkle";
import type { KnownHead } from "./changes.ts";
import { compareRecords, reportRemoved, type Auditing } from "./compare-records.ts";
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
  const advance = (): void => report?.({ done: ++done, total: 2 * auditing.log.size - 1 });
  const [findings, tally, removed] = [new Findings(), new Tally(), new Set<string>()];
  const auditing: Auditing = { port, log, findings, tally, removed, advance };
  if (!equalBytes(historyLogId(log) ?? log.prefix, log.id) || !isUnder(prefix, log)) {
    findings.add("log-damaged", { message: "the log's id is not that of this prefix" });
  }
  const witnessedEntries = await new Replay(auditing, heads).run();
  const counts = await compareRecords(auditing);
  if (!tally.isEven) {
    findings.add("log-damaged", { message: "the keys' entries are not those of the log" });
  }
  return {
    log: auditing.log,
    ...counts,
    witnessedEntries,
    findings: findings.kept,
    findingCount: findings.count,
  };
}

class Replay {
  readonly #auditing: Auditing;
  readonly #heads: readonly KnownHead[];
  readonly #bySize: ReadonlyMap<number, readonly KnownHead[]>;
  readonly #tree = new MerkleFrontier();
  /** By key: its first entry without a value that no erasure has followed yet. */
  readonly #blank = new Map<string, { readonly index: number; readonly revision: number }>();
  #witnessed = 0;

  constructor(auditing: Auditing, heads: readonly KnownHead[]) {
    const { log, findings } = auditing;
    this.#auditing = auditing;
    this.#heads = heads.filter(({ logId = log.id }) => equalBytes(logId, log.id));
    this.#bySize = Map.groupBy(this.#heads, ({ size }) => size);
    if (this.#heads.length === heads.length) return;
    findings.add("rewritten", {
      message: "a known head is of another log than the prefix has now",
    });
  }

  /** Returns the size of the largest head that the log extends. */
  async run(): Promise<number> {
    const [auditing, tree] = [this.#auditing, this.#tree];
    await this.#readOn();
    // A key may have been erased meanwhile. Its erasure counts only as part of the replayed head.
    while (this.#blank.size > 0) {
      const read = tree.size;
      const { size, root } = await fetchLog(auditing.port, auditing.log.prefix);
      if (size > auditing.log.size) auditing.log = { ...auditing.log, size, root };
      await this.#readOn();
      this.#reportRemoved(read);
    }
    const { log, findings } = auditing;
    const longer = this.#heads.filter(({ size }) => size > tree.size);
    const [lost] = longer.toSorted((one, other) => other.size - one.size);
    if (lost !== undefined) {
      const message = `the log has ${tree.size} entries, fewer than ${describe(lost)}`;
      findings.add("rolled-back", { message });
    }
    if (tree.size !== log.size || !equalBytes(tree.root, log.root)) {
      findings.add("log-damaged", {
        message: "the log's entries do not make the head that it states",
      });
    }
    return this.#witnessed;
  }

  /** Up to the log's head, unless the cluster withholds entries. */
  async #readOn(): Promise<void> {
    const { port, log } = this.#auditing;
    while (this.#tree.size < log.size) {
      const asked = { key: log.prefix, start: this.#tree.size, limit: log.size - this.#tree.size };
      const { records } = await port.call(historyMethods.entries, asked);
      if (records.length === 0) return;
      for (const record of records.slice(0, asked.limit)) {
        this.#take({ ...record, index: this.#tree.size });
      }
    }
  }

  #take(record: etcd.HistoryRecord): void {
    const [{ findings, tally, advance }, tree] = [this.#auditing, this.#tree];
    const { index, entry, salt } = record;
    checkEntry(this.#auditing, record);
    if (entry.kind === "erase") this.#blank.delete(latin1FromBytes(entry.key));
    else if (salt.length === 0) {
      const name = latin1FromBytes(entry.key);
      if (!this.#blank.has(name)) this.#blank.set(name, { index, revision: entry.revision });
    }
    const leafHash = historyLeafHash(entry);
    if (index > 0) tally.add(index, leafHash);
    tree.append(leafHash);
    for (const head of this.#bySize.get(tree.size) ?? []) {
      if (equalBytes(head.root, tree.root)) this.#witnessed = tree.size;
      else findings.add("rewritten", { message: `the log does not begin with ${describe(head)}` });
    }
    advance();
  }

  /** The entries below `read` were blank before the head was fetched. */
  #reportRemoved(read: number): void {
    for (const [name, { index, revision }] of this.#blank) {
      if (index >= read) continue;
      this.#blank.delete(name);
      reportRemoved(this.#auditing, { key: bytesFromLatin1(name), revision });
    }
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

/**
 * The audit's second pass. Each page of records is read at the current revision, and its keys'
 * entries afterwards, so neither later writes nor compactions disturb it.
 */
import { ChainError, concatBytes, latin1FromBytes } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { historyLeafHash, isOpenedBy } from "@pyralog/chain/history";
import { changesOf } from "./changes.ts";
import type { Findings, Tally } from "./findings.ts";
import { historyMethods, malformed, type HistoryPort } from "./port.ts";

export interface Auditing {
  readonly port: HistoryPort;
  /** The first pass may go on to a later head. */
  log: etcd.HistoryLog;
  readonly findings: Findings;
  readonly tally: Tally;
  /** The keys that have a `value-removed` finding. */
  readonly removed: Set<string>;
  /** Called for each entry below the head. */
  readonly advance: () => void;
}

/** The records of a range of keys, at a revision. */
interface Page extends Pick<etcd.RangeRequest, "key" | "rangeEnd"> {
  readonly records: readonly etcd.KeyValue[];
  readonly revision: number;
}

/** One key, while its entries pass from the newest to the oldest. */
interface Trail {
  readonly name: string;
  index: number;
  erasure: etcd.HistoryRecord | undefined;
  isCompared: boolean;
}

const pageLimits = { recordsFirst: 16, recordsMax: 512, bytesWanted: 2 * 1024 * 1024 } as const;
const resourceExhausted = "8";

export async function compareRecords(
  auditing: Auditing,
): Promise<{ readonly records: number; readonly erasedEntries: number }> {
  let [records, erasedEntries] = [0, 0];
  for await (const page of pagesOf(auditing)) {
    const comparison = new Comparison(auditing, page);
    const asked = { key: page.key, rangeEnd: page.rangeEnd, withoutValues: true };
    for await (const record of changesOf(auditing.port, asked)) {
      if (record.salt.length === 0) erasedEntries++;
      await comparison.take(record);
    }
    comparison.end();
    records += page.records.length;
  }
  return { records, erasedEntries };
}

export function reportRemoved(
  { findings, removed }: Auditing,
  { key, revision }: Pick<etcd.HistoryEntry, "key" | "revision">,
): void {
  if (removed.has(latin1FromBytes(key))) return;
  removed.add(latin1FromBytes(key));
  const message = `the value of revision ${revision} is gone, and no erasure is logged`;
  findings.add("value-removed", { key, message });
}

class Comparison {
  readonly #auditing: Auditing;
  readonly #revision: number;
  readonly #records: ReadonlyMap<string, etcd.KeyValue>;
  /** The keys of records whose entries have begun, and of those without one yet. */
  readonly #met = new Set<string>();
  readonly #unmatched: Set<string>;
  #trail: Trail | undefined;

  constructor(auditing: Auditing, { records, revision }: Page) {
    this.#auditing = auditing;
    this.#revision = revision;
    this.#records = new Map(records.map((record) => [latin1FromBytes(record.key), record]));
    this.#unmatched = new Set(this.#records.keys());
  }

  async take(record: etcd.HistoryRecord): Promise<void> {
    const { log, tally, advance } = this.#auditing;
    const { index, entry, salt } = record;
    const trail = this.#follow(record);
    if (index < log.size) {
      tally.remove(index, historyLeafHash(entry));
      advance();
    }
    if (entry.kind === "erase") return void (trail.erasure = record);
    if (salt.length === 0) trail.erasure ??= await this.#findErasure(record);
    // The page was read after the head, so it must show every change below the head.
    if (trail.isCompared || (entry.revision > this.#revision && index >= log.size)) return;
    trail.isCompared = true;
    this.#unmatched.delete(trail.name);
    this.#compare(record, trail);
  }

  end(): void {
    for (const [name, { key, modRevision }] of this.#records) {
      if (!this.#unmatched.has(name)) continue;
      const message = `the record of revision ${modRevision} has no entry`;
      this.#auditing.findings.add("record-unlogged", { key, message });
    }
  }

  /** An older entry that came first could pass for the last. */
  #follow({ index, entry: { key } }: etcd.HistoryRecord): Trail {
    const name = latin1FromBytes(key);
    const known = this.#trail?.name === name ? this.#trail : undefined;
    if (known === undefined ? this.#met.has(name) : index >= known.index) {
      const message = "the key's entries came out of order";
      this.#auditing.findings.add("log-damaged", { key, message });
    }
    if (this.#records.has(name)) this.#met.add(name);
    this.#trail = known ?? { name, index, erasure: undefined, isCompared: false };
    this.#trail.index = index;
    return this.#trail;
  }

  /** The key may have been erased since its newest entries were read. */
  async #findErasure({ index, entry }: etcd.HistoryRecord): Promise<Trail["erasure"]> {
    const { port } = this.#auditing;
    for await (const newer of changesOf(port, { key: entry.key, withoutValues: true })) {
      if (newer.index <= index) break;
      if (newer.entry.kind === "erase") return newer;
    }
    reportRemoved(this.#auditing, entry);
    return undefined;
  }

  #compare({ entry, salt }: etcd.HistoryRecord, { name, erasure }: Trail): void {
    const { findings } = this.#auditing;
    const { key, kind, revision } = entry;
    const live = this.#records.get(name);
    if (live === undefined) {
      const message = `the record of revision ${revision} is gone, and no deletion is logged`;
      if (kind !== "delete") findings.add("record-missing", { key, message });
      return;
    }
    if (kind === "delete") {
      const message = `the record exists, although revision ${revision} deleted it`;
      return findings.add("record-unlogged", { key, message });
    }
    const isErasedSince = salt.length === 0 && (erasure?.entry.revision ?? 0) > this.#revision;
    const isSame = isErasedSince || isOpenedBy(entry, { salt, value: live.value });
    // A restored record keeps its old revision.
    if (isSame && (entry.origin === "restore" || live.modRevision === BigInt(revision))) return;
    const message = `the record is not the one that was logged at revision ${revision}`;
    findings.add("record-changed", { key, message });
  }
}

/** @yields pages whose ranges cover the prefix */
async function* pagesOf({ port, log: { prefix } }: Auditing): AsyncGenerator<Page> {
  const end = endOf(prefix);
  let request = { key: prefix, rangeEnd: end, limit: BigInt(pageLimits.recordsFirst) };
  for (;;) {
    const { kvs: records, more, header } = await readRecords(port, request);
    const last = more ? records.at(-1) : undefined;
    if (header === undefined || (more && last === undefined)) throw malformed("a page");
    const rangeEnd = last === undefined ? end : concatBytes([last.key, Uint8Array.of(0)]);
    yield { key: request.key, rangeEnd, records, revision: Number(header.revision) };
    if (last === undefined) return;
    const bytes = records.reduce((sum, { key, value }) => sum + key.length + value.length, 0);
    const fitting = Math.ceil((pageLimits.bytesWanted * records.length) / bytes);
    const limit = Math.min(fitting, 4 * records.length, pageLimits.recordsMax);
    request = { key: rangeEnd, rangeEnd: end, limit: BigInt(limit) };
  }
}

async function readRecords(
  port: HistoryPort,
  asked: Pick<etcd.RangeRequest, "key" | "rangeEnd" | "limit">,
): Promise<etcd.RangeResponse> {
  try {
    return await port.call(historyMethods.range, { ...etcd.rangeRequestWire.empty(), ...asked });
  } catch (error) {
    const isLarge = error instanceof ChainError && error.facts["status"] === resourceExhausted;
    if (!isLarge || asked.limit === 1n) throw error;
    return readRecords(port, { ...asked, limit: (asked.limit + 7n) / 8n });
  }
}

function endOf(prefix: Uint8Array): Uint8Array {
  const last = prefix.findLastIndex((byte) => byte < 0xff);
  if (last === -1) return Uint8Array.of(0);
  return Uint8Array.from([...prefix.subarray(0, last), (prefix[last] ?? 0) + 1]);
}

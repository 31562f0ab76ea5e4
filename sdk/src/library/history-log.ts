/** Tamper-evident history for programs, as `pyralog history` has it. */
import { bytesFromText, ChainError, hexFromBytes } from "@pyralog/chain/base";
import type { etcd } from "@pyralog/chain/codec";
import { historyProofToJson } from "@pyralog/chain/history";
import {
  auditHistory,
  changesOf,
  enableHistory,
  eraseHistory,
  headOfProof,
  historyMethods,
  proveChange,
  type Finding,
  type HistoryPort,
} from "#history-log";

type Key = string | Uint8Array;

export interface HistoryLog {
  /** In hex, as is `root`. */
  readonly id: string;
  readonly prefix: string;
  readonly size: number;
  readonly root: string;
  /** `importing`, `erasing` or `ready`. */
  readonly state: string;
  readonly bytes: number;
  readonly shard: string;
}

export interface Change extends Pick<
  etcd.HistoryEntry,
  "kind" | "revision" | "origin" | "source" | "user"
> {
  readonly index: number;
  readonly time: Date;
  /** As UTF-8 text. Both are undefined for a deletion, and after an erasure. */
  readonly value: string | undefined;
  readonly bytes: Uint8Array | undefined;
  readonly isErased: boolean;
}

export interface HistoryAudit {
  readonly log: HistoryLog;
  readonly records: number;
  readonly erasedEntries: number;
  /** The entries that a known head covers. */
  readonly witnessedEntries: number;
  /** At most 100; empty if the audit has passed. */
  readonly findings: readonly (Omit<Finding, "key"> & { readonly key: string | undefined })[];
  readonly findingCount: number;
}

export interface HistoryClient {
  /** Resolves once the prefix's records are in the log. A log cannot be removed. */
  enable(prefix: Key): Promise<HistoryLog>;
  /** The logs whose prefixes the user may read, and the shards that did not answer. */
  list(): Promise<{
    readonly logs: readonly HistoryLog[];
    readonly unreachable: readonly string[];
  }>;
  /** Newest first, from `revision` back. */
  log(key: Key, options?: { readonly revision?: number }): AsyncIterable<Change>;
  /** The JSON of a proof file for the key's last change up to `revision`. */
  prove(
    key: Key,
    options?: { readonly revision?: number; readonly withoutValue?: boolean },
  ): Promise<object>;
  /** `against` are earlier proofs, whose heads the log must extend. */
  audit(prefix: Key, options?: { readonly against?: readonly unknown[] }): Promise<HistoryAudit>;
  /**
   * Deletes the record, and its values in the log. The store keeps them until it is compacted to
   * `compactRevision`, which `compact` does; that is zero if it has none.
   */
  erase(
    key: Key,
    options?: { readonly compact?: boolean },
  ): Promise<Omit<etcd.HistoryErasure, "index">>;
}

const lenient = new TextDecoder();

export function historyAt(port: HistoryPort): HistoryClient {
  return {
    enable: async (prefix) => logFrom(await enableHistory(port, { prefix: keyIn(prefix) })),
    async list() {
      const { logs, unreachable } = await port.call(historyMethods.list, {});
      return { logs: logs.map(logFrom), unreachable };
    },
    async *log(key, options = {}) {
      const asked = { key: keyIn(key), revision: revisionIn(options) };
      for await (const record of changesOf(port, asked)) yield changeFrom(record);
    },
    async prove(key, options = {}) {
      const { withoutValue } = options;
      const asked = { key: keyIn(key), revision: revisionIn(options), withoutValue };
      return historyProofToJson(await proveChange(port, asked));
    },
    async audit(prefix, { against = [] } = {}) {
      const heads = against.map(headOfProof);
      const audit = await auditHistory(port, { prefix: keyIn(prefix), heads });
      const findings = audit.findings.map(({ kind, key, message }) => ({
        kind,
        key: key && lenient.decode(key),
        message,
      }));
      return { ...audit, log: logFrom(audit.log), findings };
    },
    async erase(key, { compact } = {}) {
      const erased = await eraseHistory(port, { key: keyIn(key), compact });
      const { isDeleted, compactRevision, isReplicated } = erased;
      return { isDeleted, compactRevision, isReplicated };
    },
  };
}

function logFrom({ id, prefix, size, root, state, bytes, shard }: etcd.HistoryLog): HistoryLog {
  const named = { id: hexFromBytes(id), prefix: lenient.decode(prefix) };
  return { ...named, size, root: hexFromBytes(root), state, bytes, shard };
}

function changeFrom({ index, entry, salt, value }: etcd.HistoryRecord): Change {
  const { kind, revision, timeMs, origin, source, user } = entry;
  const isErased = salt.length === 0;
  const bytes = !isErased && (kind === "put" || kind === "existing") ? value : undefined;
  const shown = { value: bytes && lenient.decode(bytes), bytes, isErased };
  return { index, kind, revision, time: new Date(timeMs), origin, source, user, ...shown };
}

function keyIn(given: unknown): Uint8Array {
  const key = typeof given === "string" ? bytesFromText(given) : given;
  if (key instanceof Uint8Array && key.length > 0) return key;
  throw invalid("a key or prefix is a string or a Uint8Array, and not empty");
}

function revisionIn({ revision }: { readonly revision?: number }): number {
  if (revision === undefined || (Number.isSafeInteger(revision) && revision > 0))
    return revision ?? 0;
  throw invalid("a revision is a positive whole number");
}

function invalid(message: string): ChainError {
  return new ChainError({ code: "USAGE", message });
}

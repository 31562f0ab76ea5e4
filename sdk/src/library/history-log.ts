/** Tamper-evident history for programs, as `pyralog history` has it. */
import { bytesFromText, ChainError, hexFromBytes } from "@pyralog/chain/base";
import type { etcd } from "@pyralog/chain/codec";
import { historyProofToJson } from "@pyralog/chain/history";
import {
  anchoredLogFrom,
  auditAnchored,
  planBreak,
  planLoss,
  proveAnchored,
  type AnchoredLog,
} from "#anchors";
import { createRpc, type Rpc } from "#client";
import { contextOf } from "#context";
import {
  auditHistory,
  changeFrom,
  changesOf,
  enableHistory,
  eraseHistory,
  headOfProof,
  historyMethods,
  proveChange,
  type Change,
  type Finding,
  type HistoryPort,
} from "#history-log";
import {
  Account,
  assertAccount,
  operatorAddress,
  receiptOf,
  transact,
  type Receipt,
  type Sending,
} from "#tx";

export type { Change };

type Key = string | Uint8Array;

export interface AnchorOptions {
  /** A node's RPC, to read the log's anchors from. Without it, no anchor is used. */
  readonly node?: string;
  /** The operator address of the cluster that must have anchored the log. */
  readonly cluster?: string;
}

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

export interface HistoryAudit {
  readonly log: HistoryLog;
  readonly records: number;
  readonly erasedEntries: number;
  /** The entries that a known head covers. */
  readonly witnessedEntries: number;
  /** At most 100; empty if the audit has passed. */
  readonly findings: readonly (Omit<Finding, "key"> & { readonly key: string | undefined })[];
  readonly findingCount: number;
  /** With its breaks. Undefined without `node`, or if the log has no anchor. */
  readonly anchored: AnchoredLog | undefined;
  /** The ids of the cluster's other anchored logs that it does not show this user. */
  readonly unlisted: readonly string[];
  /** The logs that its operator has declared lost. */
  readonly lost: readonly AnchoredLog[];
}

export interface HistoryClient {
  /** Resolves once the prefix's records are in the log. A log cannot be removed. */
  enable(prefix: Key): Promise<HistoryLog>;
  /** The logs whose prefixes the user may read, and the shards that did not answer. */
  list(): Promise<{
    readonly logs: readonly HistoryLog[];
    readonly unreachable: readonly string[];
    /** By log: its anchored size, and any `problem` that stops anchoring, with a `remedy`. */
    readonly anchoring: readonly (Omit<etcd.HistoryAnchoring, "id"> & { readonly id: string })[];
  }>;
  /** Newest first, from `revision` back. */
  log(key: Key, options?: { readonly revision?: number }): AsyncIterable<Change>;
  /**
   * The JSON of a proof file for the key's last change up to `revision`.
   * With `node`, it waits for the change's anchor, for `waitMs` or 90 s.
   */
  prove(
    key: Key,
    options?: AnchorOptions & {
      readonly revision?: number;
      readonly withoutValue?: boolean;
      readonly waitMs?: number;
    },
  ): Promise<object>;
  /** `against` are earlier proofs, whose heads the log must extend. */
  audit(
    prefix: Key,
    options?: AnchorOptions & { readonly against?: readonly unknown[] },
  ): Promise<HistoryAudit>;
  /**
   * Declares in public, as the cluster's operator, that the log has lost anchored changes. A log
   * that is gone altogether is named by its id.
   */
  declareBreak(
    prefix: Key | { readonly log: string },
    options: Sending & { readonly node: string; readonly reason: string },
  ): Promise<Receipt>;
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
      const { logs, unreachable, ...listed } = await port.call(historyMethods.list, {});
      const anchoring = listed.anchoring.map(({ id, ...rest }) =>
        Object.assign(rest, { id: hexFromBytes(id) }),
      );
      return { logs: logs.map(logFrom), unreachable, anchoring };
    },
    async *log(key, options = {}) {
      const asked = { key: keyIn(key), revision: revisionIn(options) };
      for await (const record of changesOf(port, asked)) yield changeFrom(record);
    },
    async prove(key, options = {}) {
      const { withoutValue, cluster, waitMs = 90_000 } = options;
      const asked = { key: keyIn(key), revision: revisionIn(options), withoutValue };
      const rpc = rpcIn(options);
      const proving = rpc && proveAnchored(port, { ...asked, rpc, cluster, waitMs });
      return historyProofToJson(await (proving ?? proveChange(port, asked)));
    },
    audit: (prefix, options) => auditAt(port, { ...options, prefix }),
    declareBreak: (prefix, options) => declareBreakAt(port, { ...options, prefix }),
    async erase(key, { compact } = {}) {
      const erased = await eraseHistory(port, { key: keyIn(key), compact });
      const { isDeleted, compactRevision, isReplicated } = erased;
      return { isDeleted, compactRevision, isReplicated };
    },
  };
}

async function auditAt(
  port: HistoryPort,
  options: AnchorOptions & { readonly prefix: Key; readonly against?: readonly unknown[] },
): Promise<HistoryAudit> {
  const { against = [], cluster } = options;
  const [rpc, asked] = [
    rpcIn(options),
    { prefix: keyIn(options.prefix), heads: against.map(headOfProof) },
  ];
  const audit =
    rpc === undefined
      ? { ...(await auditHistory(port, asked)), anchored: undefined, unlisted: [], lost: [] }
      : await auditAnchored(port, { ...asked, rpc, cluster });
  const findings = audit.findings.map(({ kind, key, message }) => ({
    kind,
    key: key && lenient.decode(key),
    message,
  }));
  const anchored = audit.anchored && anchoredLogFrom(audit.anchored);
  return {
    ...audit,
    log: logFrom(audit.log),
    findings,
    anchored,
    lost: audit.lost.map(anchoredLogFrom),
  };
}

async function declareBreakAt(
  port: HistoryPort,
  options: Parameters<HistoryClient["declareBreak"]>[1] & {
    readonly prefix: Parameters<HistoryClient["declareBreak"]>[0];
  },
): Promise<Receipt> {
  const { from, reason, prefix } = options;
  assertAccount(from);
  const rpc = rpcIn(options);
  if (rpc === undefined || typeof reason !== "string") throw invalid("give `node` and `reason`");
  const context = contextOf(rpc, options);
  const cluster = operatorAddress(Account.bytesOf(from), await context.chain());
  const { message } = await (isLogName(prefix)
    ? planLoss(port, { rpc, cluster, reason, log: prefix.log })
    : planBreak(port, { rpc, cluster, reason, prefix: keyIn(prefix) }));
  return receiptOf(await transact(context, { ...options, messages: [message], spent: [] }));
}

function isLogName(given: unknown): given is { readonly log: string } {
  return typeof given === "object" && given !== null && "log" in given;
}

function rpcIn({ node, cluster }: AnchorOptions): Rpc | undefined {
  if (node === undefined && cluster === undefined) return undefined;
  if (node !== undefined && /^https?:\/\/[^@]+$/.test(node)) return createRpc(node);
  throw invalid("`node` is the URL of a node's RPC, such as http://127.0.0.1:26657");
}

function logFrom({ id, prefix, size, root, state, bytes, shard }: etcd.HistoryLog): HistoryLog {
  const named = { id: hexFromBytes(id), prefix: lenient.decode(prefix) };
  return { ...named, size, root: hexFromBytes(root), state, bytes, shard };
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

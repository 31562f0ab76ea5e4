/** Proves a change, and audits a log, against the log's last anchor. */
import { ChainError, equalBytes, hexFromBytes } from "@pyralog/chain/base";
import type { HistoryProof } from "@pyralog/chain/history";
import { isDeclaredLost, type anchorWires } from "@pyralog/chain/modules";
import type { Rpc } from "#client";
import {
  auditHistory,
  changesOf,
  fetchLog,
  findingsKept,
  historyMethods,
  proveChange,
  type Audit,
  type AuditOptions,
  type Finding,
  type HistoryPort,
} from "#history-log";
import { sleep } from "#platform";
import { findUnshown } from "./other-logs.ts";
import { fetchLogs, findAnchor, findAnchored, headOf, type Anchored } from "./queries.ts";

interface Witness {
  readonly rpc: Rpc;
  /** The operator's address. Without it, whichever cluster has anchored the log. */
  readonly cluster?: string | undefined;
}

export interface AnchoredAudit extends Audit {
  /** Undefined if the chain has no anchor of the log. */
  readonly anchored: (Anchored & { readonly first: anchorWires.Anchor | undefined }) | undefined;
  /** The cluster's other anchored logs that it does not show this user, by id in hex. */
  readonly unlisted: readonly string[];
  /** Those that its operator has declared lost. */
  readonly lost: readonly Anchored[];
}

type Proving = Omit<Parameters<typeof proveChange>[1], "head"> & {
  /** How long to wait for the anchor that covers the change. */
  readonly waitMs: number;
  readonly waiting?: (() => void) | undefined;
};

const pollMs = 500;
const staleMsMax = 10_000;

/** @throws ChainError `HISTORY_NOT_ANCHORED`, and what `proveChange` throws */
export async function proveAnchored(
  port: HistoryPort,
  { rpc, cluster, waitMs, waiting, ...asked }: Witness & Proving,
): Promise<HistoryProof> {
  const { key } = asked;
  const { id } = await fetchLog(port, key);
  // The change is fixed first, or a key that keeps changing would never be proved.
  const wanted = { key, revision: asked.revision ?? 0, limit: 1, withoutValues: true };
  const { value: change } = await changesOf(port, wanted).next();
  if (change === undefined) return proveChange(port, asked);
  const { revision } = change.entry;
  const endMs = performance.now() + waitMs;
  const staleEndMs = Math.min(endMs, performance.now() + staleMsMax);
  for (let isFirst = true; ; isFirst = false) {
    const log = (await findAnchored(rpc, { id, cluster }))?.log;
    const isCovered = log !== undefined && change.index < log.last.size;
    await refuseStuck(port, { id, number: log?.last.number, isCovered, staleEndMs });
    if (isCovered) return proveChange(port, { ...asked, revision, head: headOf(log) });
    if (performance.now() >= endMs) {
      throw notAnchored(`the change at revision ${revision} is not anchored yet; try again later`);
    }
    if (isFirst) waiting?.();
    await sleep(pollMs);
  }
}

/** Throws if the cluster says that no anchor will come, or that it has lost the last one. */
async function refuseStuck(
  port: HistoryPort,
  log: {
    readonly id: Uint8Array;
    readonly number: number | undefined;
    readonly isCovered: boolean;
    readonly staleEndMs: number;
  },
): Promise<void> {
  // The cluster's last report may be from before the remedy.
  if (!log.isCovered && performance.now() < log.staleEndMs) return;
  const { anchoring } = await port.call(historyMethods.list, {});
  const own = anchoring.find(
    ({ id, number }) => equalBytes(id, log.id) && number === (log.number ?? 0),
  );
  if (own === undefined || own.problem === "") return;
  if (log.isCovered && !["rolled-back", "rewritten"].includes(own.problem)) return;
  throw notAnchored(`the log cannot be anchored: ${own.reason}; ${own.remedy}`);
}

function notAnchored(message: string): ChainError {
  return new ChainError({ code: "HISTORY_NOT_ANCHORED", message });
}

/** Each anchor extends the one before it, back to the last break, so the last stands for all. */
export async function auditAnchored(
  port: HistoryPort,
  { rpc, cluster, ...options }: Witness & AuditOptions,
): Promise<AnchoredAudit> {
  const { id } = await fetchLog(port, options.prefix);
  const found = await findAnchored(rpc, { id, cluster });
  const operator = cluster ?? found?.log.cluster;
  const all = operator === undefined ? [] : await fetchLogs(rpc, operator);
  const others = all.filter((log) => !equalBytes(log.id, id));
  const { lacking, unlisted } = await findUnshown(port, others);
  const lost: Anchored[] = [];
  for (const log of others.filter((one) => isDeclaredLost(one))) {
    lost.push((await findAnchored(rpc, log)) ?? { log, breaks: [] });
  }
  const anchored = found && { ...found, first: await findAnchor(rpc, { ...found.log, number: 1 }) };
  const last = found === undefined ? [] : [{ ...headOf(found.log), logId: id }];
  const audit = await auditHistory(port, {
    ...options,
    heads: [...(options.heads ?? []), ...last],
  });
  return {
    ...audit,
    findings: [...lacking.map((log) => lostFinding(log)), ...audit.findings].slice(0, findingsKept),
    findingCount: lacking.length + audit.findingCount,
    anchored,
    unlisted: unlisted.map((log) => hexFromBytes(log.id)),
    lost,
  };
}

/** The chain knows no prefixes, so it cannot tell that a new log has replaced an old one. */
function lostFinding({ id, last }: anchorWires.AnchoredLog): Finding {
  const message =
    `the cluster lacks the log ${hexFromBytes(id)}, which it anchored at height ${last.height}, ` +
    "and has declared no break; this log may have replaced it";
  return { kind: "log-lost", key: undefined, message };
}

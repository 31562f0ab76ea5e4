/** Prepares the declaration that a log no longer extends its last anchor. */
import { bytesFromHex, ChainError, emptyBytes, equalBytes } from "@pyralog/chain/base";
import type { Any, etcd } from "@pyralog/chain/codec";
import {
  anchorWires,
  breakReasonFault,
  isDeclaredLost,
  lostHead,
  sizeKeptOf,
} from "@pyralog/chain/modules";
import type { Rpc } from "#client";
import { fetchLog, historyMethods, type HistoryPort } from "#history-log";
import { findUnshown } from "./other-logs.ts";
import { clustersOf, findAnchor, findAnchored, type Anchored } from "./queries.ts";

export interface BreakPlan {
  readonly message: Any;
  /** For a lost log, the prefix is empty. */
  readonly log: Pick<etcd.HistoryLog, "id" | "prefix">;
  /** The entries of the last anchor, and how many of them the log is proved to keep. */
  readonly sizeBefore: number;
  readonly sizeKept: number;
}

interface Declaring {
  readonly rpc: Rpc;
  /** The operator who will sign. */
  readonly cluster: string;
  readonly reason: string;
}

/** For a log that the cluster no longer has, by its id in hex. @throws ChainError `USAGE` */
export async function planLoss(
  port: HistoryPort,
  { rpc, cluster, reason, log: text }: Declaring & { readonly log: string },
): Promise<BreakPlan> {
  const fault = breakReasonFault(reason);
  if (fault !== undefined) throw usage(fault);
  if (!/^[\da-f]{64}$/i.test(text)) throw usage("a log's id has 64 hex digits");
  const id = bytesFromHex(text);
  const { log } = (await findAnchored(rpc, { id, cluster })) ?? {};
  if (log === undefined) throw unanchored(await clustersOf(rpc, id));
  if (isDeclaredLost(log)) throw usage("the log is declared lost already");
  if ((await findUnshown(port, [log])).lacking.length === 0) {
    throw usage("the cluster has this log, or a shard does not answer; see `pyralog history list`");
  }
  const [wire, head] = [anchorWires.breakMessageWire, { id, ...lostHead, path: [] }];
  const value = wire.encode({ cluster, head, kept: 0, last: log.last.number, reason });
  const message = { typeUrl: `/${wire.name}`, value };
  return { message, log: { id, prefix: emptyBytes }, sizeBefore: log.last.size, sizeKept: 0 };
}

/** @throws ChainError `USAGE`, also if the log needs no break */
export async function planBreak(
  port: HistoryPort,
  asked: Declaring & { readonly prefix: Uint8Array },
): Promise<BreakPlan> {
  const { rpc, cluster, reason } = asked;
  const fault = breakReasonFault(reason);
  if (fault !== undefined) throw usage(fault);
  const { id, prefix } = await fetchLog(port, asked.prefix);
  const anchored = await findAnchored(rpc, { id, cluster });
  if (anchored === undefined) throw unanchored(await clustersOf(rpc, id));
  // Read after the anchor, so that an honest log is at least as long.
  const log = await fetchLog(port, prefix);
  const pathOf = async (from: number, size: number): Promise<etcd.HistoryPath | undefined> =>
    (await port.call(historyMethods.consistency, { key: prefix, from, size })).proof;
  const kept = await lastKept(anchored, async (number) => {
    const anchor = await findAnchor(rpc, { id, cluster, number });
    if (anchor === undefined || anchor.size > log.size) return undefined;
    const own = await pathOf(0, anchor.size);
    return own !== undefined && equalBytes(own.root, anchor.root) ? anchor : undefined;
  });
  const { last } = anchored.log;
  if (kept?.number === last.number) {
    throw usage("the log extends its last anchor, so it needs no break");
  }
  const { size, root } = log;
  const head = { id, size, root, path: (await pathOf(kept?.size ?? 0, size))?.path ?? [] };
  const wire = anchorWires.breakMessageWire;
  const value = wire.encode({ cluster, head, kept: kept?.number ?? 0, last: last.number, reason });
  const sizeKept = kept === undefined ? 0 : sizeKeptOf(kept, anchored.breaks);
  return { message: { typeUrl: `/${wire.name}`, value }, log, sizeBefore: last.size, sizeKept };
}

/** Between two breaks each anchor extends the one before, so a binary search finds the last. */
async function lastKept(
  { log, breaks }: Anchored,
  ifKept: (number: number) => Promise<anchorWires.Anchor | undefined>,
): Promise<anchorWires.Anchor | undefined> {
  let end = log.last.number + 1;
  for (const start of [1, ...breaks.map(({ anchor }) => anchor.number)].toReversed()) {
    let kept: anchorWires.Anchor | undefined;
    for (let [low, high] = [start, end]; low < high;) {
      const middle = Math.floor((low + high) / 2);
      const anchor = await ifKept(middle);
      if (anchor === undefined) high = middle;
      else [kept, low] = [anchor, middle + 1];
    }
    if (kept !== undefined) return kept;
    end = start;
  }
  return undefined;
}

function unanchored(others: readonly string[]): ChainError {
  if (others.length === 0) return usage("the log has no anchor, so it needs no break");
  return usage(
    `only the cluster's operator declares a break; sign with the key of ${others.join(" or ")}`,
  );
}

function usage(message: string): ChainError {
  return new ChainError({ code: "USAGE", message });
}

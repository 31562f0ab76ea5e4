/** The typed calls that need only the chain. */
import { hexFromBytes } from "@pyralog/chain/base";
import { historyProofFromJson } from "@pyralog/chain/history";
import type { anchorWires } from "@pyralog/chain/modules";
import type { Rpc } from "#client";
import { changeFrom, type Change } from "#history-log";
import { fetchLogs, findAnchored, type Anchored } from "./queries.ts";
import { verifyChange, type Verified } from "./verify.ts";

export interface Anchor extends Omit<anchorWires.Anchor, "root" | "time"> {
  /** In hex. */
  readonly root: string;
  readonly time: Date;
}

export interface HistoryBreak extends Omit<anchorWires.Break, "anchor"> {
  /** The first one after the break. */
  readonly anchor: Anchor;
}

export interface AnchoredLog {
  /** The operator's address. */
  readonly cluster: string;
  /** In hex. */
  readonly id: string;
  readonly last: Anchor;
  /** Oldest first. */
  readonly breaks: readonly HistoryBreak[];
}

export interface VerifiedChange extends AnchoredLog {
  /** As UTF-8 text. */
  readonly key: string;
  /** `isErased` also if the proof leaves the value out. */
  readonly change: Change;
  /** The log had the change no later than this. */
  readonly anchor: Anchor;
  /** Whether a later break has given up the part of the log that has the change. */
  readonly isAbandoned: boolean;
}

export interface Anchors {
  /** The anchored logs of a cluster, by its operator's address. */
  logs(cluster: string): Promise<readonly AnchoredLog[]>;
  /**
   * Checks the JSON of a proof file, and that it is from `cluster` if that is given. A false one is
   * `HISTORY_PROOF_INVALID`.
   */
  verify(proof: unknown, options?: { readonly cluster?: string }): Promise<VerifiedChange>;
}

/** @param rpcOf is asked once for each call */
export function openAnchors(rpcOf: () => Promise<Rpc>): Anchors {
  return {
    async logs(cluster) {
      const rpc = await rpcOf();
      const logs: AnchoredLog[] = [];
      for (const log of await fetchLogs(rpc, cluster)) {
        const found = log.breaks === 0 ? undefined : await findAnchored(rpc, log);
        logs.push(anchoredLogFrom(found ?? { log, breaks: [] }));
      }
      return logs;
    },
    async verify(json, { cluster } = {}) {
      const proof = historyProofFromJson(json);
      return verifiedChangeFrom(await verifyChange(await rpcOf(), { proof, cluster }));
    },
  };
}

function verifiedChangeFrom(verified: Verified): VerifiedChange {
  const { proof, anchor, isAbandoned } = verified;
  return {
    ...anchoredLogFrom(verified),
    key: new TextDecoder().decode(proof.record.entry.key),
    change: changeFrom(proof.record),
    anchor: anchorFrom(anchor),
    isAbandoned,
  };
}

export function anchoredLogFrom({ log: { cluster, id, last }, breaks }: Anchored): AnchoredLog {
  return { cluster, id: hexFromBytes(id), last: anchorFrom(last), breaks: breaks.map(breakFrom) };
}

function breakFrom(broken: anchorWires.Break): HistoryBreak {
  return { ...broken, anchor: anchorFrom(broken.anchor) };
}

function anchorFrom(anchor: anchorWires.Anchor): Anchor {
  return { ...anchor, root: hexFromBytes(anchor.root), time: new Date(Number(anchor.time) * 1000) };
}

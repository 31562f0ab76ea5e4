import { equalBytes } from "@pyralog/chain/base";
import { checkHistoryProof, HistoryProofError, type HistoryProof } from "@pyralog/chain/history";
import { sizeKeptOf, type anchorWires } from "@pyralog/chain/modules";
import type { Rpc } from "#client";
import { findAnchor, findAnchored, type Anchored } from "./queries.ts";

export interface Verified extends Anchored {
  readonly proof: HistoryProof;
  readonly anchor: anchorWires.Anchor;
  /** Whether a later break has given up the part of the log that has the entry. */
  readonly isAbandoned: boolean;
}

/**
 * Checks a proof against the chain alone, by state that is never pruned. With a `ProvedRpc` it
 * trusts no node. @throws HistoryProofError
 */
export async function verifyChange(
  rpc: Rpc,
  given: { readonly proof: HistoryProof; readonly cluster?: string | undefined },
): Promise<Verified> {
  const { proof } = given;
  const { head, anchor: stated, log, record } = proof;
  checkHistoryProof(proof);
  if (stated === undefined) throw invalid("names no anchor, so it is only the cluster's word");
  const { cluster, number } = stated;
  if (cluster !== (given.cluster ?? cluster)) throw invalid("is from another cluster");
  const name = { cluster, id: log.id };
  const anchor = await findAnchor(rpc, { ...name, number });
  const anchored = anchor && (await findAnchored(rpc, name));
  if (anchor === undefined || anchored === undefined) {
    throw invalid("names an anchor that this chain lacks; is it the right chain, and up to date?");
  }
  const isHead = anchor.size === head.size && equalBytes(anchor.root, head.root);
  if (!isHead || anchor.height !== stated.height || anchor.chainId !== stated.chainId) {
    throw invalid("is false: the chain has anchored another head");
  }
  const isAbandoned = record.index >= sizeKeptOf(anchor, anchored.breaks);
  return { ...anchored, proof, anchor, isAbandoned };
}

function invalid(reason: string): HistoryProofError {
  const message = `the history proof ${reason}`;
  return new HistoryProofError({ code: "HISTORY_PROOF_INVALID", message });
}

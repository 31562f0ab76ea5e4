/** Reads the entries of a key, and proves one. */
import { ChainError, emptyBytes } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import {
  checkHistoryProof,
  historyProofFromJson,
  type HistoryAnchor,
  type HistoryProof,
} from "@pyralog/chain/history";
import type { TreeHead } from "@pyralog/chain/merkle";
import { historyMethods, logIn, malformed, type HistoryPort } from "./port.ts";

/** An earlier head that the cluster cannot deny: from the chain, or from a proof that was kept. */
export interface KnownHead extends TreeHead {
  readonly anchor?: HistoryAnchor | undefined;
  /** The file that it is from, for a finding to name. */
  readonly file?: string | undefined;
  /** If it may be of another log than the one that the cluster shows now. */
  readonly logId?: Uint8Array | undefined;
}

/** The head of a proof file, without its anchor, which is unverified. @throws HistoryProofError */
export function headOfProof(json: unknown): KnownHead {
  const proof = historyProofFromJson(json);
  checkHistoryProof(proof);
  return { ...proof.head, logId: proof.log.id };
}

type Asked = Pick<etcd.HistoryChangesRequest, "key"> &
  Partial<Pick<etcd.HistoryChangesRequest, "rangeEnd" | "revision" | "limit" | "withoutValues">>;

/** @yields the entries as the cluster states them, key by key and newest first; at most `limit` */
export async function* changesOf(
  port: HistoryPort,
  asked: Asked,
): AsyncGenerator<etcd.HistoryRecord, undefined> {
  const request = { ...etcd.historyChangesRequestWire.empty(), ...asked };
  for (let { limit, cursor } = request; ;) {
    const { records, next } = await port.call(historyMethods.changes, {
      ...request,
      limit,
      cursor,
    });
    yield* records;
    if (next.length === 0 || (limit > 0 && limit <= records.length)) return;
    [limit, cursor] = [limit === 0 ? 0 : limit - records.length, next];
  }
}

/**
 * Proves the key's last entry up to the revision, against `head` or else the current head.
 * @throws ChainError `HISTORY_NO_ENTRY`, `HISTORY_NOT_ANCHORED`; HistoryProofError
 */
export async function proveChange(
  port: HistoryPort,
  asked: {
    readonly key: Uint8Array;
    readonly revision?: number | undefined;
    readonly head?: KnownHead | undefined;
    /** The proof then shows who changed the key and when, and no more. */
    readonly withoutValue?: boolean | undefined;
  },
): Promise<HistoryProof> {
  const { key, revision = 0, head: known } = asked;
  const { value: found } = await changesOf(port, { key, revision, limit: 1 }).next();
  if (found === undefined) {
    const until = revision === 0 ? "" : ` up to revision ${revision}`;
    const message = `the log has no entry of this key${until}`;
    throw new ChainError({ code: "HISTORY_NO_ENTRY", message });
  }
  const { index } = found;
  if (known !== undefined && index >= known.size) {
    const message = `the change at revision ${found.entry.revision} is not anchored yet; try again`;
    throw new ChainError({ code: "HISTORY_NOT_ANCHORED", message });
  }
  const response = await port.call(historyMethods.inclusion, {
    key,
    index,
    size: known?.size ?? 0,
  });
  if (response.proof === undefined) throw malformed("the proof");
  const { id, prefix, nonce } = logIn(response);
  const { size, root } = known ?? response.proof;
  const proof = {
    log: { id, prefix, nonce },
    record: asked.withoutValue === true ? { ...found, salt: emptyBytes, value: emptyBytes } : found,
    head: { size, root },
    path: response.proof.path,
    anchor: known?.anchor,
  };
  checkHistoryProof(proof);
  return proof;
}

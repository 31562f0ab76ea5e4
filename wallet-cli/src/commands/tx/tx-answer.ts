import type { Json } from "@pyralog/chain/types";
import type { FoundTx } from "@pyralog/sdk/client";
import { plain } from "@pyralog/sdk/text";

/** The stable object that `--json` prints of every transaction. */
export interface TxAnswer {
  readonly [name: string]: Json;
  readonly hash: string;
  /** Null until the transaction is in a block. */
  readonly height: number | null;
  readonly code: number;
  readonly codespace: string;
  readonly gasUsed: number | null;
  readonly log: string;
}

export function answerFromFound(found: FoundTx): TxAnswer {
  const { hash, height, code, codespace, gasUsed, log } = found;
  return { hash, height: Number(height), code, codespace, gasUsed: Number(gasUsed), log };
}

export function lineFromFound(found: FoundTx): string {
  const outcome =
    found.code === 0 ? "done" : `failed: ${plain(found.log)} (${found.codespace} ${found.code})`;
  const gas = `${found.gasUsed} of ${found.gasWanted} gas`;
  return `${found.hash}  height ${found.height}  ${gas}  ${outcome}`;
}

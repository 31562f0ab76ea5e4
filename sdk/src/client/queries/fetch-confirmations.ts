import { base64FromBytes, bytesFromHex } from "@pyralog/chain/base";
import { ClientError } from "../client-error.ts";
import { bigintAt, member } from "../json.ts";
import type { Rpc } from "../rpc.ts";

export interface Confirmations {
  /** Blocks on the node's best chain since the transaction's, inclusive; zero if it is in none. */
  readonly count: number;
  /** The count at which the transaction is final; undefined if validators finalise blocks. */
  readonly final: number | undefined;
}

/** Undefined if the chain is not mined, or the node does not answer this. */
export async function fetchConfirmations(
  rpc: Rpc,
  hash: string,
): Promise<Confirmations | undefined> {
  try {
    const params = { hash: base64FromBytes(bytesFromHex(hash)) };
    const answer = await rpc.call("tx_confirmations", params);
    if (member(answer, "mines") !== true) return undefined;
    const isByDepth = typeof member(answer, "confirmations_final") === "string";
    return {
      count: Number(bigintAt(answer, "confirmations")),
      final: isByDepth ? Number(bigintAt(answer, "confirmations_final")) : undefined,
    };
  } catch (error) {
    if (error instanceof ClientError) return undefined;
    throw error;
  }
}

/**
 * Signs a confirmed draft and submits it to the mempool. Other processes may use the same account
 * concurrently: the loser re-signs with the next sequence. Hashes are unique, so each process waits
 * for its own transaction.
 */
import { broadcastTx, ClientError, expectedSequence, signTx, txHashOf, type Signer } from "#client";
import { randomBytes } from "#platform";
import type { DraftedTx } from "./draft-tx.ts";
import type { CallContext } from "#context";

export interface SentTx {
  readonly hash: string;
  readonly sequence: bigint;
  /** `unknown`: the response was lost, and sending another transaction might pay twice. */
  readonly outcome: "taken" | "unknown" | ClientError;
}

/** Limits re-signing when many processes compete for one account's sequence. */
const triesMax = 20;

/** Returns the transaction for this sequence, signed with 32 random bytes of entropy. */
export type Sign = (signing: {
  readonly sequence: bigint;
  readonly entropy: Uint8Array;
}) => Uint8Array | Promise<Uint8Array>;

export async function sendSigned(
  context: CallContext,
  work: { readonly draft: DraftedTx["draft"]; readonly signer: Omit<Signer, "entropy"> },
): Promise<SentTx> {
  const { draft, signer } = work;
  return sendWithRetry(context, {
    sequence: draft.sequence,
    sign: ({ sequence, entropy }) => signTx({ ...draft, sequence }, { ...signer, entropy }),
  });
}

/** As `sendSigned`, for Cosmos or Ethereum transactions. */
export async function sendWithRetry(
  { rpc }: CallContext,
  work: { readonly sequence: bigint; readonly sign: Sign },
): Promise<SentTx> {
  let { sequence } = work;
  for (let tries = 1; ; tries++) {
    const tx = await work.sign({ sequence, entropy: randomBytes(32) });
    const hash = txHashOf(tx);
    try {
      await broadcastTx(rpc, { tx, mode: "sync" });
      return { hash, sequence, outcome: "taken" };
    } catch (error) {
      if (!(error instanceof ClientError)) throw error;
      if (error.code === "ANSWER_LOST") return { hash, sequence, outcome: "unknown" };
      if (error.code !== "TX_REFUSED") throw error;
      const next = expectedSequence(error) ?? 0n;
      // Never retry with a lower sequence: the rejected transaction could become valid later.
      if (next <= sequence || tries === triesMax) return { hash, sequence, outcome: error };
      sequence = next;
    }
  }
}

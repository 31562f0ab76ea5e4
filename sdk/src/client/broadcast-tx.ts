import { base64FromBytes } from "@pyralog/chain/base";
import { ClientError } from "./client-error.ts";
import { numberAt, textAt, textOrEmptyAt } from "./json.ts";
import type { Rpc } from "./rpc.ts";

/**
 * Submits the transaction to the node's mempool; `async` does not wait for CheckTx. A duplicate is
 * not an error. @throws ClientError `TX_REFUSED` with the application's code, `RPC_REFUSED`, or
 * `ANSWER_LOST`.
 */
export async function broadcastTx(
  rpc: Rpc,
  options: { readonly tx: Uint8Array; readonly mode: "sync" | "async" },
): Promise<void> {
  const { tx, mode } = options;
  try {
    const answer = await rpc.call(`broadcast_tx_${mode}`, { tx: base64FromBytes(tx) });
    const code = numberAt(answer, "code");
    if (code === 0) return;
    const codespace = textOrEmptyAt(answer, "codespace");
    throw new ClientError({
      code: "TX_REFUSED",
      message: textAt(answer, "log"),
      facts: { appCode: code, codespace },
    });
  } catch (error) {
    if (isKnownAlready(error)) return;
    if (!mayHaveArrived(error)) throw error;
    const message = "the node did not answer, and may have the transaction all the same";
    throw new ClientError({ code: "ANSWER_LOST", message, cause: error });
  }
}

/** Error codes that mean no connection was made, so nothing was sent. */
const unsent = new Set(["ECONNREFUSED", "ENOTFOUND", "EAI_AGAIN", "ENETUNREACH", "EHOSTUNREACH"]);

function mayHaveArrived(error: unknown): boolean {
  if (!(error instanceof ClientError) || error.code !== "NODE_UNREACHABLE") return false;
  const failure = error.cause instanceof Error ? error.cause.cause : undefined;
  return !(failure instanceof Error && "code" in failure && unsent.has(String(failure.code)));
}

function isKnownAlready(error: unknown): boolean {
  return error instanceof ClientError && error.message.includes("tx already exists in cache");
}

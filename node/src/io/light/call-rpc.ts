/** One JSON-RPC call to an untrusted server, bounded in time and size. */
import { concatBytes, ok, refused, type Result } from "@pyralog/chain/base";
import type { RpcCall } from "@pyralog/chain/light";
import { JsonNode } from "@pyralog/chain/types";
import { reasonOf } from "../reason-of.ts";
import { fetchStamped } from "./fetch-stamped.ts";

/** For the response's headers; a large body then has more time. */
const answerMsMax = 10_000;
const bodyMsMax = 120_000;
/** The largest block, in base64. */
const answerBytesMax = 64 * 1024 * 1024;
const reasonLengthMax = 300;

/** Resolves with the call's `result`, or with the reason why there is none. */
export async function callRpc(url: string, call: RpcCall): Promise<Result<unknown, string>> {
  const abort = new AbortController();
  const expire = (): void => abort.abort(new Error("timed out"));
  let timer = setTimeout(expire, answerMsMax);
  try {
    const body = JSON.stringify({
      jsonrpc: "2.0",
      id: 1,
      method: call.method,
      params: call.params,
    });
    const init = {
      method: "POST",
      headers: { "content-type": "application/json" },
      body,
      redirect: "error",
      signal: abort.signal,
    } as const;
    const response = await fetchStamped(url, { target: "", body, init });
    clearTimeout(timer);
    timer = setTimeout(expire, bodyMsMax);
    return resultOf(await textOf(response), response.status);
  } catch (error) {
    return refused(reasonOf(error instanceof Error ? (error.cause ?? error) : error));
  } finally {
    clearTimeout(timer);
  }
}

async function textOf({ body }: Response): Promise<string> {
  const pieces: Uint8Array[] = [];
  let bytes = 0;
  const stream: AsyncIterable<Uint8Array> | readonly Uint8Array[] = body ?? [];
  for await (const piece of stream) {
    bytes += piece.length;
    if (bytes > answerBytesMax) throw new Error("the answer is too large");
    pieces.push(piece);
  }
  return new TextDecoder().decode(concatBytes(pieces));
}

function resultOf(text: string, status: number): Result<unknown, string> {
  if (!text.trimStart().startsWith("{")) return refused(`HTTP status ${status} without JSON-RPC`);
  const answer = new JsonNode(JSON.parse(text));
  const error = answer.get("error");
  if (error.absent) return ok(answer.get("result").value);
  const detail = error.get("data").text();
  return refused((detail === "" ? error.get("message").text() : detail).slice(0, reasonLengthMax));
}

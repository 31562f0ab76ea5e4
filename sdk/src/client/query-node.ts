/** Calls Pyralog's own RPC methods under CometBFT, as ABCI queries at `/pyralog/node/NAME`. */
import { bytesFromBase64, bytesFromText, hexFromBytes, textFromBytes } from "@pyralog/chain/base";
import { ClientError } from "./client-error.ts";
import { member, textAt } from "./json.ts";

type Params = Readonly<Record<string, unknown>>;

/** Undefined where the node has no such query. @throws ClientError */
export async function queryNode(
  rpc: { call(method: string, params: Params): Promise<unknown> },
  { method, params }: { readonly method: string; readonly params: Params },
): Promise<unknown> {
  const data = hexFromBytes(bytesFromText(JSON.stringify(params)));
  const path = `/pyralog/node/${method}`;
  const asked = await rpc.call("abci_query", { path, data }).catch((error: unknown) => {
    if (error instanceof ClientError && error.code === "RPC_REFUSED") return undefined;
    throw error;
  });
  const answer = member(asked, "response");
  if (member(answer, "code") === 0) {
    return JSON.parse(textFromBytes(bytesFromBase64(textAt(answer, "value"))));
  }
  if (member(answer, "codespace") !== "node") return undefined;
  throw new ClientError({ code: "RPC_REFUSED", message: textAt(answer, "log"), facts: { method } });
}

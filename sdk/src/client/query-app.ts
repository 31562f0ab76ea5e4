/** Calls a Cosmos query service over `abci_query`. */
import { bytesFromBase64, emptyBytes, hexFromBytes, textFromBytes } from "@pyralog/chain/base";
import type { Message } from "@pyralog/chain/codec";
import {
  upgradeStatusFromText,
  upgradeStatusPath,
  type UpgradeStatus,
} from "@pyralog/chain/execution";
import { ClientError } from "./client-error.ts";
import { member, numberAt, textAt, textOrEmptyAt } from "./json.ts";
import type { Rpc } from "./rpc.ts";

interface QueryMethod<Request, Response> {
  readonly request: Message<Request>;
  readonly response: Message<Response>;
}

export interface Query<Request, Response> {
  /** For example `/cosmos.bank.v1beta1.Query/Balance`. */
  readonly path: string;
  readonly method: QueryMethod<Request, Response>;
  readonly request: Request;
  /** The height to query; the latest by default. */
  readonly height?: bigint;
}

/** @throws ClientError `QUERY_REFUSED` with the application's own text. */
export async function queryApp<Request, Response>(
  rpc: Rpc,
  query: Query<Request, Response>,
): Promise<Response> {
  const { path, method, request, height } = query;
  const data = method.request.encode(request);
  return method.response.decode(await queryBytes(rpc, { path, data, height }));
}

/** The raw value under a key of a module's state; empty if there is none. */
export function queryStore(
  rpc: Rpc,
  { module, key }: { readonly module: string; readonly key: Uint8Array },
): Promise<Uint8Array> {
  return queryBytes(rpc, { path: `/store/${module}/key`, data: key, height: undefined });
}

/** Returns undefined if the node's release lacks this query. */
export async function fetchUpgradeStatus(rpc: Rpc): Promise<UpgradeStatus | undefined> {
  try {
    const query = { path: upgradeStatusPath, data: emptyBytes, height: undefined };
    return upgradeStatusFromText(textFromBytes(await queryBytes(rpc, query)));
  } catch (error) {
    if (error instanceof ClientError && error.code === "QUERY_REFUSED") return undefined;
    throw error;
  }
}

async function queryBytes(
  rpc: Rpc,
  query: { readonly path: string; readonly data: Uint8Array; readonly height: bigint | undefined },
): Promise<Uint8Array> {
  const { path, height } = query;
  const data = hexFromBytes(query.data);
  const at = height === undefined ? {} : { height: height.toString() };
  const asked = await rpc.call("abci_query", { path, data, prove: false, ...at });
  const answer = member(asked, "response");
  const code = numberAt(answer, "code");
  if (code !== 0) {
    const log = textAt(answer, "log");
    const codespace = textOrEmptyAt(answer, "codespace");
    throw new ClientError({
      code: "QUERY_REFUSED",
      message: log,
      facts: { path, appCode: code, codespace },
    });
  }
  const value = member(answer, "value");
  return bytesFromBase64(typeof value === "string" ? value : "");
}

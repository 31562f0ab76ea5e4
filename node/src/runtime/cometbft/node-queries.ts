/**
 * What the node's own RPC has beyond CometBFT's, as ABCI queries at `/pyralog/node/NAME` with JSON
 * both ways: `info` for `status.node_info.other`, and each of the node's own methods.
 */
import type { QueryRequest, QueryResponse } from "@pyralog/chain/abci";
import { bytesFromText, textFromBytes } from "@pyralog/chain/base";
import { JsonNode } from "@pyralog/chain/types";
import { callOwnMethod, type OwnServices } from "#api/comet";
import { failedQuery } from "#validator/cometbft";

const prefix = "/pyralog/node/";

/** Undefined for any other path. @throws where the method refuses, or its parameters are wrong */
export async function answerNodeQuery(
  { path, data }: QueryRequest,
  services: OwnServices,
): Promise<QueryResponse | undefined> {
  if (!path.startsWith(prefix)) return undefined;
  const name = path.slice(prefix.length);
  const params = new JsonNode(data.length === 0 ? {} : JSON.parse(textFromBytes(data)));
  const result =
    name === "info"
      ? JSON.stringify(services.backend.node.info().other)
      : await callOwnMethod(services, { name, params });
  if (result === undefined) return undefined;
  return { ...failedQuery(""), code: 0, codespace: "", value: bytesFromText(result) };
}

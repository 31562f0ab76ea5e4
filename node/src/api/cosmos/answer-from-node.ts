import type { QueryRequest, QueryResponse } from "@pyralog/chain/abci";
import type { ChainAccess } from "#validator/engine";
import { answerFromThePast } from "./past-transactions.ts";
import { answerAboutNode } from "./tendermint-service.ts";

/** The queries that need the engine's stores. Undefined if the application is to answer. */
export async function answerFromNode(
  chain: ChainAccess,
  request: QueryRequest,
): Promise<QueryResponse | undefined> {
  return (await answerFromThePast(chain, request)) ?? answerAboutNode(chain, request);
}

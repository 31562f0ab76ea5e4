import { ChainError } from "@pyralog/chain/base";

/**
 * - `NODE_UNREACHABLE`: nothing that speaks CometBFT's RPC answers at the URL.
 * - `ANSWER_LOST`: the request may have reached the node, but no answer came back.
 * - `RPC_REFUSED`: the node answered with an error.
 * - `ANSWER_MALFORMED`: the node's answer lacks a required field.
 * - `QUERY_REFUSED`: the application answered a query with a code other than 0.
 * - `DATA_REFUSED`: the cluster rejected a data API request.
 * - `TX_REFUSED`: the node did not admit the transaction to its mempool.
 * - `STAMP_TOO_HARD`: the node demands more proof of work than this client will do.
 */
export type ClientErrorCode =
  | "NODE_UNREACHABLE"
  | "ANSWER_LOST"
  | "RPC_REFUSED"
  | "ANSWER_MALFORMED"
  | "QUERY_REFUSED"
  | "DATA_REFUSED"
  | "TX_REFUSED"
  | "STAMP_TOO_HARD";

export class ClientError extends ChainError<ClientErrorCode> {}

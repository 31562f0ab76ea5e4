/**
 * The Cosmos SDK's API: REST and gRPC, and the queries that need the node's stores. The application
 * answers all others.
 */
export { answerFromThePast } from "./past-transactions.ts";
export { cosmosServers } from "./servers.ts";
export { answerAboutNode } from "./tendermint-service.ts";

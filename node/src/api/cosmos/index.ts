/**
 * The Cosmos SDK's API: REST and gRPC, and the queries that need the node's stores. The application
 * answers all others.
 */
export { answerFromNode } from "./answer-from-node.ts";
export { cosmosServers } from "./servers.ts";

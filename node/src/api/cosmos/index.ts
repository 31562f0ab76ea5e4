/**
 * The Cosmos SDK's queries that need the node's stores; the application answers all others.
 */
export { answerFromThePast } from "./past-transactions.ts";

/**
 * A cluster as participant in two-phase commits that the chain coordinates. `machine/` decides and
 * is pure; the rest follows the chain, sends votes and reports in-doubt transactions.
 */
export { AgentAccount, type AgentParts } from "./agent-account.ts";
export { allPages } from "./all-pages.ts";
export type { DueAnswer } from "./answer-batches.ts";
export { createAsking, type AskApplication } from "./ask-application.ts";
export { followChain, type ChainLink } from "./chain-follower.ts";
export { ChainGateway, type ChainGatewayParts } from "./chain-gateway.ts";
export type { ChainCall, ChainRequest } from "./chain-messages.ts";
export { InDoubtReporter } from "./in-doubt-reporter.ts";
export { PartOpener } from "./part-opener.ts";
export type { Gap, Recalled } from "./machine/gap.ts";
export {
  Participant,
  type ParticipantEffect,
  type ParticipantOptions,
  type HeightsRead,
  type OpenedPart,
  type SubmittedPart,
} from "./machine/participant.ts";

/**
 * The one interface to the consensus engine. The embedded engine and CometBFT both implement it;
 * the APIs, the sequencer and cross-cluster transactions use nothing else of either.
 */
export type * from "./chain-engine.ts";

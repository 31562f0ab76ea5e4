/**
 * genutil: how an operator registers cluster, agent and validator in one step, either in a
 * transaction or, before the chain exists, in a signed genesis transaction (gentx). It follows
 * x/genutil of the Cosmos SDK, and has no state of its own.
 */
export { genesisTerms, type GenesisTerms } from "./genesis-terms.ts";
export { runGenTxs } from "./genesis.ts";
export { genTxDigest, genTxFromJson, genTxToJson, type GenTx } from "./gentx.ts";
export { registrationMessages, type Registration } from "./registration.ts";

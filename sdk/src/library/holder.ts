/**
 * What the client loads on demand from modules that pages also import. A dynamic import of a
 * module's index would make bundlers put the whole module into such a page's first load.
 */
export { maxAmount } from "#actions";
export { openGovernance } from "#governance";
export { fetchHistory, fetchHistoryCsv } from "#history";
export { openStaking } from "#staking";

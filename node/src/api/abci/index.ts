/** ABCI 2.0 over its socket protocol, as CometBFT 0.38 speaks it. */
export { createAbciServer } from "./abci-server.ts";

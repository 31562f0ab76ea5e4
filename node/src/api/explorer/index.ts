/** The explorer's port: the built page, and the few requests that the page makes. */
export type { Upstream } from "./forward.ts";
export { limits as explorerLimits } from "./limits.ts";
export { createExplorerServer, type ExplorerParts } from "./server.ts";

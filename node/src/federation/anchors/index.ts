/**
 * A cluster's agent anchors the heads of its history logs on the chain. `Anchorer` runs beside the
 * cluster, and reaches `AnchorSender`, which runs beside the chain, through `AnchorChain`.
 */
export { AnchorSender, type AnchorChain } from "./anchor-sender.ts";
export { Anchorer } from "./anchorer.ts";
export { anchorMetrics } from "./metrics.ts";
export { noAgentKey } from "./problems.ts";

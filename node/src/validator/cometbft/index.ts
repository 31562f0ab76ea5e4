/**
 * The application under a CometBFT in another process. CometBFT calls in through ABCI sessions, and
 * the node reads blocks and sends transactions through CometBFT's RPC.
 */
export { AbciSession, failedQuery, type ProposedBlock } from "./abci-session.ts";
export { ApplicationHost, hasRunOnCometbft } from "./application-host.ts";
export { BlockFollower } from "./block-follower.ts";
export { CometRpc } from "./comet-rpc.ts";
export { createCometEngine } from "./create-engine.ts";
export { HostSnapshots } from "./host-snapshots.ts";

/**
 * The verbs of `pyralog-testnet`. `start` supervises the network until Ctrl-C. The others run in
 * other terminals; they find the network by its file in the home, ask its nodes like any client,
 * and leave orders with the supervisor.
 */
export { addCluster } from "./add-cluster.ts";
export { addNode } from "./add-node.ts";
export { demoCommand } from "./demo/command.ts";
export { heal, lag, partition } from "./disturb.ts";
export { examine } from "./doctor.ts";
export { payFromFaucet } from "./faucet.ts";
export { showLogs } from "./logs.ts";
export { showNetworkStatus } from "./network-status.ts";
export { networkHome } from "./options.ts";
export { orderNode } from "./order-node.ts";
export { startCommand } from "./start.ts";

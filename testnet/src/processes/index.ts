/** Creates and supervises local networks of real processes, one per node. */
export { controlPath, sendOrder, type Order, type OrderFor } from "./control.ts";
export { fillKeystore, loadDevAccounts, operatorName, type DevAccount } from "./dev-accounts.ts";
export { explainDisk } from "./disk-full.ts";
export { findCometbft } from "./find-cometbft.ts";
export { findEtcd, type EtcdPrograms } from "./find-etcd.ts";
export { lastLogLine } from "./last-log-line.ts";
export { logPath, readLogEnd } from "./log-file.ts";
export { openLocalNetwork, type LocalNetwork } from "./local-network.ts";
export {
  hasChain,
  loadNetworkFile,
  type NetworkCluster,
  type NetworkFile,
  type NetworkNode,
} from "./network-file.ts";
export { NetworkError, type NetworkErrorCode } from "./network-error.ts";
export {
  NodeProcess,
  type NodeExit,
  type NodeRun,
  type NodeState,
  variablesDropped,
} from "./node-process.ts";
export { observeNodes, observePace, type NodeView, type Pace } from "./observe.ts";
export {
  basePortDefault,
  clustersMax,
  nodesPerCluster,
  planNamed,
  planNodes,
  postgresUrl,
  rpcUrl,
  settingsOf,
  type NodePlan,
} from "./plan.ts";
export { findPorts, isPortFree } from "./ports.ts";
export { Session, type SessionOptions } from "./session.ts";
export { Yardstick } from "./yardstick.ts";
export { isServing } from "./serving-nodes.ts";
export { dataEngines, type DataEngine } from "./outside/etcd.ts";
export { consensusFrom } from "./local-consensus.ts";

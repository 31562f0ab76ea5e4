/**
 * Loads an operator's files, environment and flags into one frozen `Config`, and the key files.
 * Errors name the file, key, value and fix, before anything is written. Genesis is read here too,
 * but `chain/types` and the application validate it.
 */
export {
  agentKeyFile,
  createAgentKey,
  loadAgentKey,
  loadAgentText,
  replaceAgentKey,
  saveAgentKey,
  type AgentKey,
  type AgentKeys,
} from "./agent-key.ts";
export {
  ConfigError,
  lineFromMistake,
  orThrow,
  refuseMistakes,
  type ConfigErrorCode,
  type Mistake,
} from "./config-error.ts";
export type {
  AppConfig,
  ClusterConfig,
  Config,
  ConsensusConfig,
  EthereumConfig,
  GeneralConfig,
  InstrumentationConfig,
  MempoolConfig,
  P2pConfig,
  RpcConfig,
  StateConfig,
} from "./config.ts";
export {
  loadBootstrapSecret,
  loadMemberList,
  loadRootPassword,
  type MemberList,
} from "./bootstrap/bootstrap-files.ts";
export { bootstrapAddress, type BootstrapConfig } from "./bootstrap/bootstrap-settings.ts";
export { chainEngines, type ChainConfig } from "./chain/chain-settings.ts";
export { cometbftNodeId, dialable } from "./chain/cometbft-config.ts";
export {
  cometbftHome,
  heightSignedIn,
  refuseUnderCometbft,
  saveCometbftHome,
  signHeightAdvice,
} from "./chain/cometbft-home.ts";
export { clusterListeners } from "./cluster-conflicts.ts";
export { isClusterUntouched } from "./cluster-settings.ts";
export { createHome, type NewHome } from "./create-home.ts";
export type { EtcdAccess } from "./etcd-access.ts";
export { loadSignAccess } from "./etcd-access.ts";
export { textFromEndpoints } from "./etcd-settings.ts";
export { isExplorerUntouched, type Audience, type ExplorerConfig } from "./explorer-settings.ts";
export { postgresListeners } from "./listeners/postgres-settings.ts";
export type { SqlConfig } from "./listeners/sql-settings.ts";
export { cosmosListeners } from "./listeners/cosmos-settings.ts";
export { isEthereumUntouched } from "./listeners/ethereum-settings.ts";
export {
  failoverAddress,
  failoverConflict,
  failoverDefault,
  failoverPath,
  isPortOffset,
  jsonFromFailover,
  loadFailover,
  type Failover,
} from "./failover.ts";
export {
  archivedKeyFiles,
  archiveKey,
  explainLackingKey,
  isLaterKey,
  loadKeyReport,
  nextKeyLabel,
  promoteNextKey,
  type KeyReport,
} from "./chain/rotated-keys.ts";
export { controlFile, type SignerStatus } from "./signer-status.ts";
export { heightSigned } from "./height-signed.ts";
export { homePaths, nodesOfNetworkHome, resolveHome, type HomePaths } from "./home.ts";
export {
  createNodeKey,
  createValidatorKey,
  jsonFromNodeKey,
  jsonFromValidatorKey,
  labelOf,
  loadKeyLabel,
  loadNodeKey,
  loadValidatorKey,
  loadValidatorPublicKey,
  validatorKeyFile,
  validatorPublicKeyJson,
  type KeyLabel,
  type NodeKey,
  type ValidatorKey,
} from "./keys.ts";
export { atOrigin, checkConfig, loadConfig, type ConfigSources } from "./load-config.ts";
export {
  checkNode,
  loadNode,
  requireNodeHome,
  type GenesisProblem,
  type NodeSetup,
  type NodeSources,
} from "./load-node.ts";
export { jsonFromUpgrades, loadUpgrades, saveUpgrades } from "./upgrades.ts";
export { isKeyFileEncrypted, loadKeyPassword } from "./key-encryption.ts";
export { replaceFile, syncDirectory } from "./replace-file.ts";
export {
  overridesFromTexts,
  savedSetting,
  saveSettings,
  type SettingTexts,
} from "./save-settings.ts";
export { settingKey } from "./setting.ts";
export { settingsListed } from "./settings.ts";
export { tomlFromSettings, type Overrides } from "./toml.ts";
export {
  isLoopback,
  peersFromText,
  tcpAddressFromText,
  textFromPeerAddress,
  textFromTcpAddress,
  type PeerAddress,
  type TcpAddress,
} from "./values.ts";
export { CommandError } from "./command-error.ts";
export { clearAwaitedUpgrade, loadAwaitedUpgrade, saveAwaitedUpgrade } from "./awaited-upgrade.ts";
export { ownRelease, releaseName } from "../../../bin/release.js";
export { tokenWithoutChain } from "./cluster-settings.ts";
export { federationPortDefault, modes, type Mode } from "./federation-settings.ts";
export { hasChain, loadDataNode, type DataSetup } from "./load-node.ts";
export { peerIdFromPublicKey } from "./peer-id.ts";
export {
  backupLocationFromText,
  recipientFromText,
  textFromBackupLocation,
  type BackupConfig,
  type BackupLocation,
  type S3Config,
} from "./backup-settings.ts";

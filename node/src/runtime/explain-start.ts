/**
 * Explains fatal errors that valid configuration cannot prevent, at start-up or later. The operator
 * gets what happened, with which value, and what to do; the original error is the cause.
 */
import { ChainError } from "@pyralog/chain/base";
import { UpgradeMissing } from "@pyralog/chain/execution";
import { ReplicaError } from "@pyralog/chain/replica";
import { StateError } from "@pyralog/chain/merkle";
import {
  clusterListeners,
  cosmosListeners,
  postgresListeners,
  CommandError,
  textFromTcpAddress,
  type Config,
  type DataSetup,
  type NodeSetup,
  type TcpAddress,
} from "#config";
import { PortError } from "#ports";
import { StorageError } from "#storage";
import { missingUpgrades } from "#validator/app";

/** Returns the error to report; one without a known explanation is unchanged. */
export function explainStart(error: unknown, setup: DataSetup | NodeSetup): unknown {
  const { config } = setup;
  if (error instanceof ReplicaError) return explainReplica(error, setup);
  if (error instanceof UpgradeMissing) return upgradeNeeded(error);
  if (error instanceof PortError && error.code === "LOCKED") return homeInUse(error, config);
  if (error instanceof PortError && error.code === "DISK_FULL") return diskFull(error, config);
  return dataDamaged(error, config) ?? addressTaken(error, config) ?? error;
}

function explainReplica(error: ReplicaError, setup: DataSetup | NodeSetup): Error {
  const { data, upgrades } = setup.config.paths;
  if (error.code === "BLOCK_CHAIN_ID") return chainDiffers(error, setup.config);
  if (divergences.has(error.code) && "genesis" in setup) return stateDiffers(error, setup);
  if (error.code === "HEIGHTS_UNREACHABLE") {
    return damaged(`${data}: ${error.message}; ${chainRemedy}`, error);
  }
  if (error.code !== "APP_HASH_MISMATCH") return error;
  const first =
    `compare ${upgrades} with another node's, ` +
    "and repeat a `pyralogd chain rollback` that was interrupted";
  return damaged(`${data}: ${error.message}; ${first}; otherwise ${chainRemedy}`, error);
}

/** Error codes that mean the previous block was executed with a different result. */
const divergences: ReadonlySet<string> = new Set([
  "BLOCK_APP_HASH",
  "BLOCK_RESULTS_HASH",
  "BLOCK_CONSENSUS_HASH",
  "BLOCK_NEXT_VALIDATORS_HASH",
]);

/** The message starts with the Cosmos SDK's wording, which operators' tools look for. */
function upgradeNeeded(error: UpgradeMissing): Error {
  if (error.plan === undefined) return error;
  const { name, height } = error.plan;
  return new CommandError({
    code: "UPGRADE_NEEDED",
    message:
      `UPGRADE ${JSON.stringify(name)} NEEDED at height: ${height}: ${error.message}. If no ` +
      `release has it and all operators agree, start with --unsafe-skip-upgrades ${height}`,
    cause: error,
  });
}

function chainDiffers(error: ReplicaError, { paths }: Config): CommandError {
  const { stored = "", genesis = "" } = error.facts;
  return new CommandError({
    code: "CHAIN_DIFFERS",
    message:
      `${paths.genesis}: chain_id = ${String(genesis)}: ${paths.data} holds ${String(stored)}; ` +
      "restore the genesis file of that chain, or join the other one with another --home",
    cause: error,
  });
}

/** The network decided a block on top of a different state, most often because of an upgrade. */
function stateDiffers(error: ReplicaError, setup: NodeSetup): CommandError {
  const { config, genesis, upgrades } = setup;
  const { paths } = config;
  const { height = 0n } = error.facts;
  const [name] = missingUpgrades(genesis, upgrades);
  const why =
    name === undefined
      ? "compare this file and the program's version with those of another node"
      : `most likely the upgrade "${name}" has begun, which this file does not name: ` +
        "copy the file from another node";
  return new CommandError({
    code: "STATE_DIFFERS",
    message:
      `${paths.upgrades}: block ${String(height)} stands on another state than this node has; ` +
      `${why}, then run \`pyralogd chain rollback\` and start again`,
    cause: error,
  });
}

function homeInUse(error: PortError, { paths }: Config): CommandError {
  return new CommandError({
    code: "HOME_IN_USE",
    message:
      `--home = ${paths.home}: another process has its data open; ` +
      "stop that node first, and never run one validator twice",
    cause: error,
  });
}

function diskFull(error: PortError, { paths }: Config): CommandError {
  return new CommandError({
    code: "DISK_FULL",
    message:
      `${paths.home}: the disk under it is full, or its quota is used up; ` +
      "make room and start the node again: it goes on where it stopped",
    cause: error,
  });
}

const chainRemedy =
  "run `pyralogd chain reset`, which keeps the cluster's records and the sign record. If it " +
  "keeps the blocks and the error stays, add --no-keep-blocks: a peer must have them";
const clusterRemedy =
  "do not delete the directory, which may be the records' only copy. If other members run, " +
  "run `pyralogd cluster reset` and add this one again; otherwise `pyralogd restore` a backup";

/** Only the chain's data can be fetched again, so the remedy depends on whose data it is. */
function dataDamaged(error: unknown, { paths }: Config): CommandError | undefined {
  const { data } = paths;
  if (error instanceof ChainError && error.code === "CLUSTER_DAMAGED") {
    return damaged(`${data}/cluster: ${error.message}; ${clusterRemedy}`, error);
  }
  if (error instanceof StorageError) {
    const hasRemedy = error.code.startsWith("SIGN_RECORD") || error.code === "FORMAT_OTHER";
    return damaged(`${data}: ${error.message}${hasRemedy ? "" : `; ${chainRemedy}`}`, error);
  }
  if (error instanceof PortError && error.code === "TABLE_CORRUPT") {
    const { path = data, reason = "" } = error.facts;
    return damaged(`${String(path)}: ${String(reason)}; ${chainRemedy}`, error);
  }
  if (error instanceof StateError) {
    return damaged(`${data}/application.db: ${error.message}; ${chainRemedy}`, error);
  }
  return undefined;
}

function damaged(message: string, cause: Error): CommandError {
  return new CommandError({ code: "DATA_DAMAGED", message, cause });
}

/** Explains a failure to bind an address, for any listener. */
function addressTaken(error: unknown, config: Config): CommandError | undefined {
  const told = toldBySystem(error);
  if (told === undefined) return undefined;
  const listeners: readonly (readonly [key: string, address: TcpAddress])[] = [
    ["p2p.laddr", config.p2p.listen],
    ["rpc.laddr", config.rpc.listen],
    ["chain.abci_laddr", config.chain.abciListen],
    ["instrumentation.prometheus_listen_addr", config.instrumentation.listen],
    ...clusterListeners(config.cluster),
    ...postgresListeners(config.sql),
    ...cosmosListeners(config.cosmos).map(
      ({ section, listen }) => [`${section}.laddr`, listen] as const,
    ),
    ...(config.explorer.listen === undefined
      ? []
      : [["explorer.laddr", config.explorer.listen] as const]),
    ...(config.federation.listen === undefined
      ? []
      : [["federation.laddr", config.federation.listen] as const]),
    ...(config.ethereum.listen === undefined
      ? []
      : [["ethereum.laddr", config.ethereum.listen] as const]),
  ];
  const listener = listeners.find(([, address]) => told.includes(textFromTcpAddress(address)));
  if (listener === undefined) return undefined;
  const [key, address] = listener;
  const reason = /\bE[A-Z]{4,}\b/.exec(told)?.[0] ?? "it was refused";
  return new CommandError({
    code: "ADDRESS_UNUSABLE",
    message:
      `${config.paths.configToml}: ${key} = ${textFromTcpAddress(address)}: ` +
      `cannot be listened on (${reason}); stop what listens there, or write another address`,
    cause: error,
  });
}

/** Extracts the system's message, such as `listen EADDRINUSE: address already in use …`. */
function toldBySystem(error: unknown): string | undefined {
  if (error instanceof PortError) {
    return error.code === "LISTEN_FAILED" ? Object.values(error.facts).join(" ") : undefined;
  }
  const isListen = error instanceof Error && "syscall" in error && error.syscall === "listen";
  return isListen ? error.message : undefined;
}

/**
 * Every bound of a node in one table, wherever it is declared. Each part asserts its own
 * relations when loaded; those between parts are asserted by `limit-relations.ts`, before a node
 * starts. `docs/reference/limits.md` shows them.
 */
import { consensusLimits } from "@pyralog/chain/consensus";
import { createRelayLimits, evidenceLimits } from "@pyralog/chain/evidence";
import { executionLimits } from "@pyralog/chain/execution";
import { createGossipLimits } from "@pyralog/chain/gossip";
import { createMempoolLimits, type MempoolLimits } from "@pyralog/chain/mempool";
import { snapshotLimits } from "@pyralog/chain/merkle";
import {
  anchorLimits,
  blockBytesCarried,
  storageLimits as dealLimits,
} from "@pyralog/chain/modules";
import { stateSyncLimits } from "@pyralog/chain/state-sync";
import { createSyncLimits } from "@pyralog/chain/sync";
import {
  blockBytesMax,
  consensusParamsDefault,
  extensionBytesMax,
  partBytesMax,
  partsMax,
  powerTotalMax,
  validatorsMax,
} from "@pyralog/chain/types";
import { grantLimits } from "@pyralog/governance/grants";
import { totalsLimits } from "@pyralog/circuits/totals-wires";
import { rotationLimits } from "@pyralog/governance/staking";
import { backupLimits } from "#backup";
import { pacingLimits, quotaLimits, slowSyncLimits } from "#cluster/drivers";
import { prefetchLimits } from "#cluster/stores";
import { requestLimits } from "#cluster/mvcc";
import { driverLimits } from "#validator/drivers";
import { sequencerLimits } from "#validator/sequencer";
import { ethereumLimits } from "#api/ethereum";
import { postgresLimits } from "#api/postgres";
import { explorerLimits } from "#api/explorer";
import { externalEtcdLimits } from "#cluster/external-etcd";
import { discoveryLimits } from "#federation/discovery";
import { signGroupLimits } from "#failover";
import { replicaLimits } from "#cluster/replicas";
import { commitLimits, moveLimits } from "#cluster/shards";
import { linkLimits, shardReadLimits } from "#federation/replication";
import { bootstrapLimits } from "#bootstrap";
import { etcdLimits } from "#api/etcd";
import { memberWireLimits, peerNetworkLimits, wireLimitsDefault, type WireLimits } from "#io";
import { messageBytesMax } from "#ports";
import { rpcLimits } from "#api/http";
import { sharedLeaseLimits } from "#cluster/shards";
import { tableLimits } from "#cluster/columns";
import { historyLimits } from "#cluster/history";
import { sqlLimits } from "#sql";
import { storageLimits } from "#storage";

export interface LimitChanges {
  readonly mempool?: Partial<MempoolLimits>;
  readonly wire?: Partial<WireLimits>;
}

const consensusTypes = {
  blockBytesMax,
  blockBytesCarried,
  partBytesMax,
  partsMax,
  validatorsMax,
  extensionBytesMax,
  powerTotalMax,
};

/** Grouped by the module that declares them. */
const defaults = {
  "chain/types": consensusTypes,
  "chain/consensus": consensusLimits,
  "chain/gossip": createGossipLimits(),
  "chain/sync": createSyncLimits(),
  "chain/state-sync": { ...stateSyncLimits, ...snapshotLimits },
  "chain/mempool": createMempoolLimits(),
  "chain/evidence": { ...evidenceLimits, relay: createRelayLimits() },
  "chain/execution": executionLimits,
  "chain/storage": dealLimits,
  "chain/anchors": anchorLimits,
  "governance/grants": grantLimits,
  "governance/staking": rotationLimits,
  "circuits/totals": totalsLimits,
  genesis: consensusParamsDefault,
  "node/ports": { messageBytesMax },
  "node/io": wireLimitsDefault,
  "node/io, between members": memberWireLimits,
  "node/io, between clusters": peerNetworkLimits,
  "node/federation/discovery": discoveryLimits,
  "node/validator/drivers": driverLimits,
  "node/validator/sequencer": sequencerLimits,
  "node/failover": signGroupLimits,
  "node/bootstrap": bootstrapLimits,
  "node/storage": storageLimits,
  "node/api/http": rpcLimits,
  "node/cluster/mvcc": requestLimits,
  "node/cluster, quota": quotaLimits,
  "node/cluster, pacing": pacingLimits,
  "node/cluster, prefetching": prefetchLimits,
  "node/cluster, slow syncs": slowSyncLimits,
  "node/cluster/replicas": replicaLimits,
  "node/cluster/shards/commit": commitLimits,
  "node/cluster/shards/moves": moveLimits,
  "node/cluster/shards/leases": sharedLeaseLimits,
  "node/federation/replication": linkLimits,
  "node/federation/replication, reads": shardReadLimits,
  "node/api/etcd": etcdLimits,
  "node/cluster/external-etcd": externalEtcdLimits,
  "node/api/ethereum": ethereumLimits,
  "node/api/explorer": explorerLimits,
  "node/cluster/tables": tableLimits,
  "node/cluster/history": historyLimits,
  "node/api/postgres": postgresLimits,
  "node/sql": sqlLimits,
  "node/backup": backupLimits,
};

export type Limits = typeof defaults;

export function createLimits(changes: LimitChanges = {}): Limits {
  return {
    ...defaults,
    "chain/mempool": createMempoolLimits(changes.mempool),
    "node/io": { ...wireLimitsDefault, ...changes.wire },
  };
}

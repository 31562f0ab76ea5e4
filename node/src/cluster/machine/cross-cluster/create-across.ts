/** Connects the state of cross-cluster transactions to the other parts of its machine. */
import { finish } from "@pyralog/chain/base";
import type { History } from "#cluster/history";
import { touchedKeys, type Alarms, type Keyspace, type MachineStore } from "#cluster/mvcc";
import { leasesOf, type Replicas } from "#cluster/replicas";
import type { ShardMachine } from "#cluster/shards";
import type { Tables } from "#cluster/tables";
import { CrossClusterState, type ExternalKeys } from "./cross-cluster-state.ts";

interface Parts {
  /** Its fields are read only after its construction. */
  readonly machine: {
    alarms: Alarms;
    replicas: Replicas;
    shards: ShardMachine;
    tables: Tables;
    history: History;
  };
  readonly external: ExternalKeys | undefined;
  readonly store: MachineStore;
  readonly keyspace: Keyspace;
  readonly endRevision: () => void;
}

export function createAcross({ machine, ...parts }: Parts): CrossClusterState {
  return new CrossClusterState({
    ...parts,
    refusalOf: (request) =>
      machine.alarms.refusalOf(request) ??
      machine.tables.refusalOf(request) ??
      machine.history.refusalOf(request),
    isLockable: (txn) => machine.replicas.routes.isLockable(txn),
    isSharded: (txn) => {
      const [{ shards }, { commits }] = [machine.replicas.routes, machine.shards];
      if (!shards.isUnified || !shards.isRoot) return false;
      return (
        leasesOf({ txn }).length > 0 ||
        [...touchedKeys({ txn })].some(
          (range) =>
            !shards.owns(range) ||
            commits.holds.touches(range) ||
            commits.lockOf(range) !== undefined,
        )
      );
    },
    isUnified: () => machine.replicas.routes.shards.isUnified,
    shardHolds: () => machine.shards.commits.holds,
    endRevision: () => {
      finish(machine.replicas.capture());
      parts.endRevision();
    },
  });
}

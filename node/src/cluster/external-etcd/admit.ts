/** Refuses, before it is logged, a command whose writes etcd could never take. */
import { emptyBytes, latin1FromBytes } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { checkProposal, ClusterError, storedRules, type KeyRange } from "#cluster/mvcc";
import {
  commandWire,
  describePrefix,
  operationsOf,
  rangeOfPrefix,
  type Command,
} from "#cluster/replicas";
import { EtcdError } from "./etcd-error.ts";
import type { Layout } from "./layout.ts";
import type { Source } from "./load-state.ts";
import { fits } from "./pack-steps.ts";
import {
  deleteOf,
  dryRunOf,
  operationOf,
  overlaps,
  rangeOf,
  txnMethod,
  without,
} from "./requests.ts";

/** Returns the prefix that it asks to replicate, if any. @throws ClusterError, EtcdError */
export async function admit(
  request: Partial<etcd.InternalRaftRequest>,
  source: Source,
): Promise<KeyRange | undefined> {
  const { changeGrant, replicaCommand = emptyBytes, put, deleteRange, txn } = request;
  // The home of a forwarded write has moved here meanwhile: the port sends it to etcd instead.
  if ((put ?? deleteRange ?? txn) !== undefined) throw new ClusterError("NOT_LEADER");
  const error = checkProposal(request);
  if (error !== undefined) throw error;
  if (changeGrant?.isRevoked === false) await assertAccess(changeGrant.grant.prefix, source);
  const command = commandWire.decode(replicaCommand, storedRules);
  assertFits(command, source.layout);
  if (command.configure === undefined) return undefined;
  const { prefix, mode } = command.configure.request;
  if (mode === etcd.replicaMode.remote) {
    throw new ClusterError(
      "ENGINE_UNSUPPORTED",
      "mode remote; use active-passive or active-active",
    );
  }
  const range = rangeOfPrefix(latin1FromBytes(prefix));
  const own = source.layout.reserved.find((one) => overlaps(one, range));
  if (own !== undefined) {
    throw new ClusterError("REPLICA_CONFLICT", `it overlaps the node's own keys in ${own.from}`);
  }
  await assertAccess(prefix, source);
  return range;
}

async function assertAccess(prefix: Uint8Array, { client, layout }: Source): Promise<void> {
  const key = latin1FromBytes(prefix);
  const operations = without([rangeOfPrefix(key)], layout.reserved).flatMap((range) => [
    deleteOf(range),
    operationOf({ requestRange: rangeOf(range) }),
  ]);
  try {
    await client.call(txnMethod, dryRunOf(operations));
  } catch (error) {
    if (!(error instanceof EtcdError) || error.code !== "ETCD_PERMISSION") throw error;
    const grant = `etcdctl role grant-permission ROLE readwrite ${describePrefix({ key })}`;
    const detail = `its user cannot read and write the prefix; run ${grant} --prefix=true`;
    throw new ClusterError("ENGINE_REFUSED", detail);
  }
}

function assertFits({ merge, write }: Command, layout: Layout): void {
  const { transactions = [], chunks = [] } = merge?.batch ?? {};
  const changes = [...transactions, ...chunks].flatMap((one) => one.changes);
  if (changes.some(({ key, state }) => key.length + state.length > layout.bytesMax)) {
    const detail = `a value exceeds the ${layout.bytesMax} bytes that fit a request to etcd`;
    throw new ClusterError("REPLICA_QUOTA", `${detail}; see cluster.etcd_max_request_bytes`);
  }
  if (write === undefined) return;
  const puts = [operationOf({ requestPut: write.put }), ...operationsOf(write.txn)];
  if (!puts.every((one) => fits([one], layout))) throw new ClusterError("REQUEST_TOO_LARGE");
}

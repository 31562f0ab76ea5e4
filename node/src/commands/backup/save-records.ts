/** The cluster's records as a file of `etcdctl snapshot save`, from a running or a stopped node. */
import { etcd } from "@pyralog/chain/codec";
import { GrpcClient } from "@pyralog/grpc";
import { oneShardHeader } from "#api/etcd";
import { withHash } from "#backup";
import { memberIdOf } from "#cluster/machine";
import { CommandError } from "#config";
import { writeLargeFile } from "#io";
import { askCluster, type ClusterAccess } from "../cluster/ask-cluster.ts";
import { withStoredMember } from "../cluster/stored-member.ts";
import { showNodeId } from "../show-node-id.ts";
import { askOtherShards, otherShardsIn, type OtherShards } from "./other-shards.ts";

const statusMethod = {
  path: "/etcdserverpb.Maintenance/Status",
  request: etcd.statusRequestWire,
  response: etcd.statusResponseWire,
};
const snapshotMethod = {
  path: "/etcdserverpb.Maintenance/Snapshot",
  request: etcd.snapshotRequestWire,
  response: etcd.snapshotResponseWire,
};

export interface SavedRecords extends OtherShards {
  /** The records are from this revision, or a later one if the node runs. */
  readonly revision: bigint;
}

/** @throws CommandError as `askCluster` */
export function saveServedRecords(access: ClusterAccess, file: string): Promise<SavedRecords> {
  return askCluster({ ...access, instead: () => "back it up with etcdctl" }, async (server) => {
    const client = new GrpcClient({
      ...server,
      metadata: { ...server.metadata, [oneShardHeader]: "true" },
    });
    try {
      const { header } = await client.call(statusMethod, {});
      const own = BigInt(memberIdOf(showNodeId(access.home)));
      if (access.endpoint === undefined && header?.memberId !== own) {
        throw new CommandError({
          code: "CLUSTER_UNREACHABLE",
          message: `another node answers at ${server.url}; name this one's port with --endpoint`,
        });
      }
      await writeLargeFile({ path: file }, blobsOf(client.exchange(snapshotMethod, [{}])));
      return { revision: header?.revision ?? 0n, ...(await askOtherShards(client)) };
    } finally {
      client.close();
    }
  });
}

/** @throws CommandError as `askCluster` */
export function saveAllShards(access: ClusterAccess, file: string): Promise<void> {
  return askCluster({ ...access, instead: () => "back it up with etcdctl" }, async (server) => {
    const client = new GrpcClient(server);
    try {
      await writeLargeFile({ path: file }, blobsOf(client.exchange(snapshotMethod, [{}])));
    } finally {
      client.close();
    }
  });
}

async function* blobsOf(answers: AsyncIterable<etcd.SnapshotResponse>): AsyncGenerator<Uint8Array> {
  for await (const { blob } of answers) yield blob;
}

export function saveStoredRecords(
  places: { readonly home: string; readonly scratch: string },
  file: string,
): Promise<SavedRecords> {
  return withStoredMember(places, async (member) => {
    if (member.members().length === 0) {
      const message =
        "this member has no records, since it has lost them or has not joined yet; " +
        "back up another member";
      throw new CommandError({ code: "CLUSTER_REFUSED", message });
    }
    await writeLargeFile({ path: file }, withHash(member.snapshot()));
    const { revision, replicas } = member.machine;
    return { revision: BigInt(revision), ...otherShardsIn(replicas.routes.shards.state) };
  });
}

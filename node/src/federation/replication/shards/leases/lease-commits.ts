/** The two-phase commits of shared leases. Their home decides. */
import type { etcd } from "@pyralog/chain/codec";
import { ClusterError, storedRules } from "#cluster/mvcc";
import {
  attachPartWire,
  grantPartWire,
  leaseRecordsWire,
  partKind,
  revokePartWire,
  sharedLeaseLimits,
  type AttachBody,
  type LeaseRecord,
} from "#cluster/shards";
import { hasCode } from "../../parts.ts";
import { attempted } from "../commit/ask.ts";
import type { Transactions } from "../commit/transactions.ts";
import type { ShardLinks } from "../shard-links.ts";
import { ask } from "./messages.ts";

export interface LeaseParts {
  readonly links: ShardLinks;
  readonly transactions: Transactions;
}

/** Resolves with the leases that exist, once the guest has them. @throws ClusterError */
export async function attach(
  { links, transactions: { coordinator } }: LeaseParts,
  asked: AttachBody,
): Promise<readonly LeaseRecord[]> {
  const { home, guest } = asked;
  const part = { kind: partKind.attachLeases, body: attachPartWire.encode(asked), user: "" };
  const parts = new Map([home, guest].map((shard) => [shard, part]));
  const plan = { parts, decider: home, needsResponse: (shard: string) => shard === guest };
  try {
    const { decision } = await coordinator.run(() => Promise.resolve(plan));
    return leaseRecordsWire.decode(decision.verdict, storedRules).leases;
  } catch (error) {
    // A copy changes nothing that a client can see, so its request has had no effect.
    if (!hasCode(error, ["REPLICA_IN_DOUBT", "SHARD_RESPONSE_LOST"])) throw error;
    const shard = hasCode(error, ["REPLICA_IN_DOUBT"]) ? home : guest;
    throw new ClusterError("REPLICA_UNREACHABLE", links.shards.get(shard)?.name);
  }
}

/** At the home. Resolves with the revision. @throws ClusterError */
export async function revokeShared(
  { links, transactions: { coordinator } }: LeaseParts,
  { lease, user }: { readonly lease: LeaseRecord; readonly user: string },
): Promise<number> {
  const part = { kind: partKind.revokeLease, body: revokePartWire.encode({ lease, user }), user };
  const { decision } = await coordinator.run(() => {
    const shards = [lease.home, ...lease.guests].filter((id) => links.shards.get(id));
    return Promise.resolve({ parts: new Map(shards.map((id) => [id, part])), decider: lease.home });
  });
  return decision.revision;
}

/** Grants a chosen id here. Shards that do not answer are left out. @throws ClusterError */
export async function grantChosen(
  { links, transactions: { coordinator } }: LeaseParts,
  { id, ttl }: etcd.LeaseGrantRequest,
): Promise<void> {
  const { self: home } = links.shards.state;
  const part = {
    user: "",
    kind: partKind.grantLease,
    body: grantPartWire.encode({ home, id, ttl }),
  };
  const silent = new Set<string>();
  const probe = async (shard: etcd.Shard): Promise<void> => {
    const endMs = links.parts.monotonicMs + sharedLeaseLimits.askMsMax;
    const reply = await attempted(ask(links, { shard, action: "find", endMs }));
    if (reply === undefined) silent.add(shard.id);
  };
  await coordinator.run(async () => {
    const others = (): readonly etcd.Shard[] =>
      links.shards.state.map.shards.filter((shard) => shard.id !== home && !silent.has(shard.id));
    await Promise.all(others().map(probe));
    const shards = [home, ...others().map((shard) => shard.id)];
    return { parts: new Map(shards.map((shard) => [shard, part])), decider: home };
  });
}

/** Carries `AnchorChain` between the cluster's thread and the node's. */
import { refused } from "@pyralog/chain/base";
import type { ClusterMember } from "#cluster/drivers";
import type { ClusterConfig } from "#config";
import { Anchorer, noAgentKey, type AnchorChain } from "#federation/anchors";
import type { Replicator } from "#federation/replication";
import { systemTimers } from "#io";
import type { Log } from "#ports";

export interface AnchorRequest {
  readonly kind: "anchors";
  /** Undefined to ask for the anchored logs. */
  readonly batch: Parameters<AnchorChain["send"]>[0] | undefined;
}

export interface AnchorAnswer {
  readonly kind: "anchors";
  readonly logs?: Awaited<ReturnType<AnchorChain["logs"]>>;
  readonly problem?: Awaited<ReturnType<AnchorChain["send"]>>;
}

/** Runs in the node's thread. */
export async function answerAnchors(
  { kind, batch }: AnchorRequest,
  chain: AnchorChain | undefined,
): Promise<AnchorAnswer> {
  if (chain === undefined) return { kind, logs: refused(noAgentKey) };
  return batch === undefined
    ? { kind, logs: await chain.logs() }
    : { kind, problem: await chain.send(batch) };
}

interface Parts {
  readonly member: ClusterMember;
  readonly replicator: Replicator;
  readonly order: { readonly chainId: string; readonly config: ClusterConfig };
  readonly log: Log;
  readonly tell: (request: AnchorRequest) => void;
}

/** Runs in the cluster's thread. It has one request under way at most. */
export class ThreadAnchors {
  readonly #anchorer: Anchorer;
  #hear: ((answer: AnchorAnswer) => void) | undefined;

  constructor({ member, replicator, tell, order, log }: Parts) {
    const ask = (batch: AnchorRequest["batch"]): Promise<AnchorAnswer> =>
      new Promise((resolve) => {
        this.#hear = resolve;
        tell({ kind: "anchors", batch });
      });
    this.#anchorer = new Anchorer({
      log,
      intervalMs: order.config.anchorIntervalMs,
      timers: systemTimers,
      history: replicator.sharding.history,
      chain: {
        logs: async () => (await ask(undefined)).logs,
        send: async (batch) => (await ask(batch)).problem,
      },
      role() {
        const { shards } = member.machine.replicas.routes;
        if (shards.isUnified && !shards.isRoot) return "other-shard";
        return member.status().leader === member.header().memberId ? "leader" : "follower";
      },
      mayHaveLogs: () =>
        !member.machine.history.isEmpty || member.machine.replicas.routes.shards.isUnified,
    });
    if (order.chainId !== "" && order.config.anchorIntervalMs > 0) this.#anchorer.start();
  }

  close(): void {
    this.#anchorer.close();
  }

  hear(answer: AnchorAnswer): void {
    this.#hear?.(answer);
  }
}

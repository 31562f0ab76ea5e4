/** Calls and log entries for any shard of a unified cluster. This one's need no network. */
import { assert } from "@pyralog/chain/base";
import type { etcd } from "@pyralog/chain/codec";
import { ClusterError } from "#cluster/mvcc";
import type { Shards } from "#cluster/replicas";
import type { ShardTopic } from "#cluster/shards";
import { LinkError } from "#ports";
import type { Calls, Lane } from "../calls.ts";
import { linkLimits } from "../limits.ts";
import { hasCode, transient, type Parts } from "../parts.ts";
import { appliedWire, type Applied, type TopicCall } from "./messages.ts";

export interface ShardMessage {
  readonly topic: ShardTopic;
  readonly body: Uint8Array;
  /** On the monotonic clock. By default the time of a forwarded request from now. */
  readonly endMs?: number;
  /** Whether it may take effect twice. It is then repeated after failures, until `endMs`. */
  readonly isRepeatable?: boolean;
  /** The number of a `Lane`. */
  readonly lane?: number | undefined;
}

type Sent = ShardMessage & { readonly isEntry: boolean };

/** Runs on any member, without a read barrier. `from` is a shard's id. @throws ClusterError */
export type TopicHandler = (body: Uint8Array, from: string) => Promise<Uint8Array>;

/** Refusals after which the request has had no effect, and may succeed a moment later. */
const rerouted = ["REPLICA_MOVING", "REPLICA_UNREACHABLE", "SHARD_UNHEARD"];

export class ShardLinks {
  readonly parts: Parts;
  readonly #calls: Calls;
  readonly #handlers = new Map<string, TopicHandler>();

  constructor(parts: Parts, calls: Calls) {
    this.parts = parts;
    this.#calls = calls;
  }

  get shards(): Shards {
    return this.parts.replicas.routes.shards;
  }

  handle(topic: ShardTopic, handler: TopicHandler): void {
    this.#handlers.set(topic, handler);
  }

  takeLane({ id }: etcd.Shard): Lane {
    return this.#calls.takeLane(id);
  }

  /**
   * Runs the topic's handler on a member of the shard, whose clock first takes this node's floor.
   * @throws ClusterError of the handler; `REPLICA_UNREACHABLE` with the shard's name; or, unless
   * the message is repeatable, `REPLICA_IN_DOUBT` if it may have taken effect
   */
  call(shard: etcd.Shard, message: ShardMessage): Promise<Uint8Array> {
    return this.#send(shard, { ...message, isEntry: false });
  }

  /** Applies the body in the shard's log, above this node's floor. @throws as `call` */
  async propose(shard: etcd.Shard, message: ShardMessage): Promise<Applied> {
    const applied = appliedWire.decode(await this.#send(shard, { ...message, isEntry: true }));
    this.parts.clock.observe(applied.revision);
    return applied;
  }

  /** Applies the body in this shard's log, once. @throws ClusterError of the part or the member */
  command(topic: ShardTopic, body: Uint8Array): Promise<Applied> {
    return this.#command({ topic, body });
  }

  /**
   * Repeats the attempt, which must look at the map anew, while a range moves or a shard is away.
   * @throws ClusterError
   */
  async routed<Value>(attempt: (endMs: number) => Promise<Value>): Promise<Value> {
    const { parts } = this;
    const endMs = parts.monotonicMs + linkLimits.forwardMsMax;
    // The last attempt needs time to get an answer.
    const lastMs = endMs - linkLimits.forwardMsMax / 2;
    for (let pauseMs = 2; ; pauseMs = Math.min(2 * pauseMs, linkLimits.retryMs)) {
      try {
        return await attempt(endMs);
      } catch (error) {
        if (!hasCode(error, rerouted) || this.#isOver(lastMs)) throw error;
      }
      await parts.sleep(pauseMs);
    }
  }

  /** Answers a shard. @throws ClusterError */
  async serve(from: string, call: TopicCall): Promise<Uint8Array> {
    const { parts } = this;
    const isKnown = (): boolean => this.shards.isUnified && this.shards.get(from) !== undefined;
    if (!isKnown()) await parts.member.readBarrier();
    // One of the two maps is stale, and is about to be replaced.
    if (!isKnown()) throw new ClusterError("REPLICA_MOVING");
    parts.clock.observe(call.revisionFloor);
    if (call.isEntry) return appliedWire.encode(await this.#command(call));
    const handler = this.#handlers.get(call.topic);
    if (handler === undefined) throw new ClusterError("REPLICA_PEER_INVALID");
    return handler(call.body, from);
  }

  async #command({ topic, body }: Pick<TopicCall, "topic" | "body">): Promise<Applied> {
    const { member, clock, wallMs: proposedAtMs } = this.parts;
    const entry = { shardEntry: { topic, body }, revisionFloor: clock.entryFloor, proposedAtMs };
    const answer = await member.propose(entry);
    if (answer.kind === "refused") throw answer.error;
    assert(answer.value.kind === "replica", "a command is answered as one");
    return answer.value;
  }

  async #send(shard: etcd.Shard, message: Sent): Promise<Uint8Array> {
    const { parts } = this;
    const { endMs = parts.monotonicMs + linkLimits.forwardMsMax, isRepeatable = false } = message;
    // A shard that cannot be dialled is named before etcdctl's default timeout of five seconds.
    const halfMs = linkLimits.forwardMsMax / 2;
    const dialEndMs = Math.max(parts.monotonicMs + halfMs, endMs - halfMs);
    for (;;) {
      try {
        return await this.#sendOnce(shard, { ...message, endMs });
      } catch (error) {
        const mayHaveArrived = hasCode(error, ["STREAM_CLOSED", ...transient]);
        if (!mayHaveArrived && !(error instanceof LinkError)) throw error;
        if (mayHaveArrived && !isRepeatable) throw new ClusterError("REPLICA_IN_DOUBT", shard.name);
        const lastMs = Math.min(endMs - linkLimits.retryMs, mayHaveArrived ? endMs : dialEndMs);
        if (!isRepeatable || this.#isOver(lastMs)) {
          throw new ClusterError("REPLICA_UNREACHABLE", shard.name);
        }
      }
      await this.#pauseFor(shard);
    }
  }

  /** @throws ClusterError if another attempt is useless */
  async #pauseFor({ id, name }: etcd.Shard): Promise<void> {
    await this.parts.sleep(linkLimits.retryMs);
    if (this.#calls.isSilent(id)) throw new ClusterError("REPLICA_UNREACHABLE", name);
  }

  #isOver(lastMs: number): boolean {
    return this.parts.monotonicMs >= lastMs || this.parts.isClosed;
  }

  #sendOnce(
    { id: cluster }: etcd.Shard,
    { topic, body, isEntry, endMs, lane }: Sent & { readonly endMs: number },
  ): Promise<Uint8Array> {
    const { self } = this.shards;
    if (self === undefined) throw new ClusterError("SHARD_UNLISTED");
    const call = { topic, body, isEntry, revisionFloor: this.parts.clock.floor };
    if (cluster === self.id) return this.serve(cluster, call);
    const timeoutMs = endMs - this.parts.monotonicMs;
    return this.#calls.call({ cluster, call: { topic: call }, timeoutMs, lane });
  }
}

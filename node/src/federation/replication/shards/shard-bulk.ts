/**
 * Takes a bulk batch to the shard that has its keys, or commits it on several at one revision.
 * Batches for one shard are pipelined. One for another shard waits for the batch before it, and
 * then carries this node's word that there is no gap.
 */
import { assert, latin1FromBytes, type Work } from "@pyralog/chain/base";
import { bool, etcd, message, optional, string, uint64 } from "@pyralog/chain/codec";
import { ClusterError, nameFromSpan, storedRules, type Outcome } from "#cluster/mvcc";
import {
  bulkLimits,
  bulkPartWire,
  markWire,
  partKind,
  sharedLeaseLimits,
  type BulkMark,
} from "#cluster/shards";
import { hasCode, userOf } from "../parts.ts";
import type { Plan } from "./commit/attempt.ts";
import type { Transactions } from "./commit/transactions.ts";
import { ForwardedBatches } from "./forwarded-batches.ts";
import type { ShardLinks } from "./shard-links.ts";

export interface BulkWrite {
  readonly bulkBatch: etcd.BulkBatch;
  readonly header: etcd.RequestHeader | undefined;
  /** Checks the permissions for a batch that does not go through this shard's log. */
  readonly authorize: () => Promise<void>;
}

interface Sending extends BulkWrite {
  readonly bulkBatch: etcd.PackedBatch;
  readonly isNextBatch: boolean;
  /** Called when the batch is on its way. */
  readonly sent: () => void;
}

interface Last {
  readonly sequence: bigint;
  readonly owner: string | undefined;
  readonly isSent: Promise<unknown>;
  readonly isWritten: Promise<boolean>;
}

/** Answered with a mark. */
const callWire = message("pyralog.shards.BulkCall", {
  bulkBatch: optional(1, etcd.packedBatchWire),
  isNextBatch: bool(2),
  /** Without a batch: whose mark is wanted. */
  client: uint64(3),
  user: string(4),
});

export class ShardBulk {
  readonly #links: ShardLinks;
  readonly #transactions: Transactions;
  readonly #forwarded: ForwardedBatches;
  /** By client: the last batch that came through this node. */
  readonly #last = new Map<bigint, Last>();

  constructor(links: ShardLinks, transactions: Transactions) {
    this.#links = links;
    this.#transactions = transactions;
    this.#forwarded = new ForwardedBatches(links.parts);
    links.handle("bulk", async (body) => {
      const { bulkBatch, isNextBatch, client, user } = callWire.decode(body, storedRules);
      if (bulkBatch === undefined) return markWire.encode(await this.#markHere(client));
      const revision = await this.#forwarded.receive(bulkBatch, () =>
        this.#writeHere({ bulkBatch, isNextBatch, forUser: user }),
      );
      return markWire.encode({ ...markWire.empty(), revision });
    });
  }

  /** @throws ClusterError */
  async write(given: BulkWrite): Promise<Outcome> {
    const bulkBatch = etcd.PackedBatch.from(given.bulkBatch);
    const { client, sequence } = bulkBatch;
    const last = this.#last.get(client);
    const before = last?.sequence === sequence - 1n ? last : undefined;
    const owner = this.#ownerOf(bulkBatch)?.id;
    const { promise: isSent, resolve: sent } = Promise.withResolvers<void>();
    const isPipelined = owner !== undefined && before?.owner === owner;
    const sending = { ...given, bulkBatch, sent, isNextBatch: false };
    const writing = this.#writeAfter(sending, { before, isPipelined }).finally(sent);
    const isWritten = writing.then(
      () => true,
      () => false,
    );
    this.#last.delete(client);
    this.#last.set(client, { sequence, owner, isSent, isWritten });
    const [oldest = client] = this.#last.keys();
    if (this.#last.size > bulkLimits.clientsMax) this.#last.delete(oldest);
    const revision = await writing;
    this.#links.parts.clock.observe(revision);
    return { kind: "bulkBatch", writtenAt: revision, revision };
  }

  async #writeAfter(
    sending: Sending,
    { before, isPipelined }: { readonly before: Last | undefined; readonly isPipelined: boolean },
  ): Promise<number> {
    if (isPipelined) await before?.isSent;
    const isNextBatch = !isPipelined && (await before?.isWritten) === true;
    try {
      return await this.#send({ ...sending, isNextBatch });
    } catch (error) {
      if (!hasCode(error, ["BULK_BATCH_MISSING"])) throw error;
      const isNext = (await before?.isWritten) === true || (await this.#isNext(sending.bulkBatch));
      if (!isNext) throw error;
    }
    return this.#send({ ...sending, isNextBatch: true });
  }

  /** Whether a shard has the batch before this one. @throws ClusterError if one is unreachable */
  async #isNext({ client, sequence }: etcd.BulkBatch): Promise<boolean> {
    const body = callWire.encode({ ...callWire.empty(), client });
    // The rest of the request's time is for the batch.
    const endMs = this.#links.parts.monotonicMs + sharedLeaseLimits.askMsMax;
    const calls = this.#links.shards.state.map.shards.map(async (shard) => {
      const value = await this.#links.call(shard, {
        topic: "bulk",
        body,
        endMs,
        isRepeatable: true,
      });
      return markWire.decode(value).sequence + 1n >= sequence;
    });
    const results = await Promise.allSettled(calls);
    if (results.some((result) => result.status === "fulfilled" && result.value)) return true;
    return (await Promise.all(calls)).includes(true);
  }

  async #markHere(client: bigint): Promise<BulkMark> {
    const { member } = this.#links.parts;
    await member.readBarrier();
    return member.machine.shards.bulkMarks.get(client) ?? markWire.empty();
  }

  /** Resolves with the batch's revision. */
  #send(sending: Sending): Promise<number> {
    const { bulkBatch, isNextBatch, header, authorize, sent } = sending;
    const links = this.#links;
    return links.routed(async (endMs) => {
      const owner = this.#ownerOf(bulkBatch);
      const isHere = owner?.id === links.shards.state.self;
      if (!isHere) await authorize();
      sent();
      if (isHere) return this.#writeHere({ bulkBatch, isNextBatch, header });
      if (owner === undefined) return this.#commit(sending);
      try {
        const body = callWire.encode({ bulkBatch, isNextBatch, client: 0n, user: userOf(header) });
        const value = await this.#forwarded.send(() =>
          links.call(owner, { topic: "bulk", body, endMs, isRepeatable: true }),
        );
        return markWire.decode(value).revision;
      } catch (error) {
        // A client knows only the partitions of its own node's shard.
        if (!hasCode(error, ["PARTITIONS_SEVERAL"])) throw error;
        return this.#commit(sending);
      }
    });
  }

  async #writeHere(request: Partial<etcd.InternalRaftRequest>): Promise<number> {
    const { parts, shards } = this.#links;
    await this.#transactions.unlocked(request);
    const stamps = { proposedAtMs: parts.wallMs, revisionFloor: parts.clock.entryFloor };
    const answer = await parts.member.propose({ ...request, ...stamps });
    if (answer.kind === "ok") {
      assert(answer.value.kind === "bulkBatch", "a batch is answered as one");
      return answer.value.writtenAt;
    }
    const owner = shards.ownerOf(request);
    const isMoved = owner.kind === "refused" || owner.value !== undefined;
    const isRetried = isMoved || answer.error.code === "KEY_LOCKED";
    throw isRetried ? new ClusterError("REPLICA_MOVING") : answer.error;
  }

  async #commit(sending: Sending): Promise<number> {
    const { parts } = this.#links;
    try {
      const plan = (): Promise<Plan> => parts.inSlices(this.#plan(sending));
      const { revision, verdict } = (await this.#transactions.coordinator.run(plan)).decision;
      return verdict.length === 0 ? revision : markWire.decode(verdict).revision;
    } catch (error) {
      // A batch can be sent again, and clients do so after this status.
      if (!(error instanceof ClusterError) || error.code !== "REPLICA_IN_DOUBT") throw error;
      throw new ClusterError("REPLICA_UNREACHABLE", error.detail);
    }
  }

  /** @yields between puts */
  *#plan({ bulkBatch, isNextBatch, header }: Sending): Work<Plan> {
    const { client, sequence, puts } = bulkBatch;
    const byShard = new Map<string, number[]>();
    for (const [sub, { key }] of puts.entries()) {
      const id = this.#shardOf(latin1FromBytes(key))?.id ?? "";
      const subs = byShard.get(id) ?? [];
      byShard.set(id, subs);
      if (subs.push(sub) % 16 === 0) yield;
    }
    const bodies = [...byShard].map(([shard, subs]) => {
      const batch = { client, sequence, puts: subs.flatMap((sub) => puts[sub] ?? []) };
      const body = bulkPartWire.encode({ batch, subs, isNextBatch });
      return [shard, { kind: partKind.bulkBatch, body, user: userOf(header) }] as const;
    });
    return { parts: new Map(bodies) };
  }

  /** Undefined if the keys are on several shards. */
  #ownerOf(batch: etcd.PackedBatch): etcd.Shard | undefined {
    const owner = this.#shardOf(nameFromSpan(batch.key(0)));
    for (let put = 1; put < batch.count; put++) {
      if (this.#shardOf(nameFromSpan(batch.key(put))) !== owner) return undefined;
    }
    return owner;
  }

  #shardOf(from: string): etcd.Shard | undefined {
    return this.#links.shards.piecesOf({ from, to: `${from}\0` })[0]?.shard;
  }
}

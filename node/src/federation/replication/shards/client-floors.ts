/**
 * Takes the highest revision that a client has seen at other nodes, so that its revisions increase
 * although it has a connection to each shard. A client could name any number. So a node believes
 * small steps only, from an allowance that grows with its own writes, and checks larger ones.
 */
import { replicaLimits } from "#cluster/replicas";
import { attempted } from "./commit/ask.ts";
import { ask } from "./leases/messages.ts";
import { shardReadLimits as limits } from "./reads/limits.ts";
import type { ShardReads } from "./reads/shard-reads.ts";
import type { ShardLinks } from "./shard-links.ts";

interface Round {
  readonly done: Promise<unknown>;
  /** Shared by the calls that came too late for this one. */
  next?: Promise<unknown>;
}

export class ClientFloors {
  readonly #links: ShardLinks;
  readonly #reads: ShardReads;
  /** By shard id; the empty one for all shards. */
  readonly #rounds = new Map<string, Round>();
  #allowance = 0;
  #refilledMs: number;

  constructor(links: ShardLinks, reads: ShardReads) {
    this.#links = links;
    this.#reads = reads;
    this.#refilledMs = links.parts.monotonicMs;
  }

  /** Called for each write of a client that has taken effect. */
  earn(): void {
    this.#allowance += limits.floorPerWrite;
  }

  /** Raises this node's floor to the revision, unless no shard that answers has reached it. */
  accept(revision: number): Promise<void> | undefined {
    const { clock, monotonicMs } = this.#links.parts;
    const step = revision - clock.floor;
    if (step <= 0 || !this.#links.shards.isUnified) return undefined;
    const refill = ((monotonicMs - this.#refilledMs) * limits.floorPerSecond) / 1000;
    this.#allowance = Math.min(this.#allowance + refill, limits.floorStepMax);
    this.#refilledMs = monotonicMs;
    if (step > this.#allowance) return this.#verify(revision);
    this.#allowance -= step;
    clock.observe(revision);
    return undefined;
  }

  /** The shard that issued a revision is the likeliest to have reached it. */
  async #verify(revision: number): Promise<void> {
    const links = this.#links;
    const { parts, shards } = links;
    const slot = revision % replicaLimits.shardsMax;
    const shard = shards.state.map.shards.find((one) => one.slot === slot);
    if (shard !== undefined) {
      await this.#shared(shard.id, () => {
        const endMs = parts.monotonicMs + limits.latestMsMax;
        return attempted(ask(links, { shard, action: "find", endMs }));
      });
    }
    if (parts.clock.floor < revision) await this.#shared("", () => this.#reads.latest());
  }

  /** Resolves after a round of the work that began no earlier than this call. */
  #shared(name: string, work: () => Promise<unknown>): Promise<unknown> {
    const running = this.#rounds.get(name);
    if (running !== undefined)
      return (running.next ??= running.done.then(() => this.#shared(name, work)));
    const done = work().finally(() => this.#rounds.delete(name));
    this.#rounds.set(name, { done });
    return done;
  }
}

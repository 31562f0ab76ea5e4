/**
 * One attempt at a two-phase commit. The first prepares all parts at once, and lets this node's
 * shard decide. An ordered one takes the shards one by one in the order of their ids. A part waits
 * for its locks only if all prepared parts are on earlier shards, so no cycle of waits can form.
 */
import { defined } from "@pyralog/chain/base";
import { ClusterError } from "#cluster/mvcc";
import type { Decision, Finish, PartBody, Vote } from "#cluster/shards";
import { errorFrom, hasCode, isExpected } from "../../parts.ts";
import type { ShardLinks } from "../shard-links.ts";
import { ask, attempted, resultOf } from "./ask.ts";

export interface Plan {
  /** By shard id. */
  readonly parts: ReadonlyMap<string, PartBody>;
  /** One of those shards; by default the cheapest. */
  readonly decider?: string | undefined;
  /** Whether the shard's response is needed; without a decision, whether it may be. */
  readonly needsResponse?: (shard: string, decision?: Decision) => boolean;
}

export interface Decided {
  readonly decision: Decision;
  /** By shard id. The other participants may not have applied their parts yet. */
  readonly responses: ReadonlyMap<string, Uint8Array>;
}

interface Given {
  readonly links: ShardLinks;
  readonly id: number;
  readonly plan: Plan;
  readonly isOrdered: boolean;
  /** On the monotonic clock: the end of the waits for locks, and of everything. */
  readonly waitEndMs: number;
  readonly endMs: number;
  readonly finishSoon: (shard: string, finish: Finish) => void;
}

/** Failures of a call whose command is certain not to be in the log. */
const unproposed = ["KEY_LOCKED", "REPLICA_MOVING", "REPLICA_UNREACHABLE", "SHARD_UNLISTED"];

export class Attempt {
  readonly #given: Given;
  readonly #shards: readonly string[];
  readonly #decider: string;
  readonly #votes = new Map<string, Vote>();
  readonly #responses = new Map<string, Uint8Array>();

  constructor(given: Given) {
    const { links, plan, isOrdered } = given;
    const { self } = links.shards.state;
    this.#given = given;
    this.#shards = [...plan.parts.keys()].toSorted();
    const last = defined(this.#shards.at(-1), "a plan has parts");
    this.#decider = plan.decider ?? (!isOrdered && plan.parts.has(self) ? self : last);
  }

  /** @throws ClusterError */
  async run(): Promise<Decided> {
    const others = this.#shards.filter((shard) => shard !== this.#decider);
    let decision: Decision;
    try {
      const isInTurn = this.#given.isOrdered || others.length === 1;
      if (isInTurn) for (const shard of others) await this.#prepare(shard, true);
      else await all(others.map((shard) => this.#prepare(shard, false)));
      decision = await this.#decide();
    } catch (error) {
      const isAborted = error instanceof ClusterError && error.code !== "REPLICA_IN_DOUBT";
      if (isAborted) for (const shard of others) this.#finishSoon(shard, undefined);
      throw error;
    }
    const asked = this.#shards.filter(
      (shard) => this.#given.plan.needsResponse?.(shard, decision) === true,
    );
    for (const shard of others) if (!asked.includes(shard)) this.#finishSoon(shard, decision);
    const missing = asked.filter((shard) => !this.#responses.has(shard));
    if (missing.length > 0) await all(missing.map((shard) => this.#finish(shard, decision)));
    return { decision, responses: this.#responses };
  }

  async #prepare(shard: string, mayWait: boolean): Promise<void> {
    const { links, id, endMs } = this.#given;
    const command = { prepare: { id, decider: this.#decider, part: this.#partOf(shard) } };
    const { vote } = await ask(links, { shard, command, waitMs: this.#waitMs(mayWait), endMs });
    if (vote === undefined) throw new ClusterError("REPLICA_PEER_INVALID");
    this.#votes.set(shard, vote);
  }

  /** After any refusal but `REPLICA_IN_DOUBT`, the decider will never commit. */
  async #decide(): Promise<Decision> {
    const { links, id, plan, endMs } = this.#given;
    const shard = this.#decider;
    const command = { decide: { id, part: this.#partOf(shard), votes: [...this.#votes.values()] } };
    const respond =
      plan.needsResponse?.(shard) === true ? { part: undefined, decision: undefined } : undefined;
    const waitMs = this.#waitMs(shard === this.#shards.at(-1));
    const asked = { shard, command, waitMs, respond, endMs };
    const result = await resultOf(links, asked).catch((error: unknown) => {
      if (hasCode(error, unproposed) || !isExpected(error)) throw error;
      return undefined;
    });
    if (result === undefined) return this.#inquire();
    if (result.decision === undefined) throw errorFrom(result);
    if (result.response !== undefined) this.#responses.set(shard, result.response.encoded);
    return result.decision;
  }

  /** A second decide could be refused, and then the first one applied. */
  async #inquire(): Promise<Decision> {
    const { links, id, endMs } = this.#given;
    const shard = this.#decider;
    const inquiries = [...this.#votes.values()].map(({ reservation }) => ({ id, reservation }));
    const answer = await attempted(ask(links, { shard, command: { inquiries }, endMs }));
    const [finish] = answer?.finishes ?? [];
    if (finish === undefined || finish.isLost) {
      throw new ClusterError("REPLICA_IN_DOUBT", links.shards.get(shard)?.name);
    }
    if (finish.decision === undefined) throw new ClusterError("SHARD_TXN_ABORTED");
    return finish.decision;
  }

  async #finish(shard: string, decision: Decision): Promise<void> {
    const { links, endMs } = this.#given;
    const reservation = this.#votes.get(shard)?.reservation;
    const finishes = reservation === undefined ? [] : [{ reservation, decision, isLost: false }];
    const respond = { part: this.#partOf(shard), decision };
    const result = await attempted(ask(links, { shard, command: { finishes }, respond, endMs }));
    if (result?.response === undefined) {
      const detail = `${links.shards.get(shard)?.name}: ${result?.detail ?? "no answer"}`;
      throw new ClusterError("SHARD_RESPONSE_LOST", detail);
    }
    this.#responses.set(shard, result.response.encoded);
  }

  #finishSoon(shard: string, decision: Decision | undefined): void {
    const vote = this.#votes.get(shard);
    if (vote === undefined) return;
    this.#given.finishSoon(shard, { reservation: vote.reservation, decision, isLost: false });
  }

  #partOf(shard: string): PartBody {
    return defined(this.#given.plan.parts.get(shard), "the shard has a part");
  }

  #waitMs(mayWait: boolean): number {
    const { links, waitEndMs } = this.#given;
    return mayWait ? Math.max(0, Math.ceil(waitEndMs - links.parts.monotonicMs)) : 0;
  }
}

/** Waits for all, also after a failure. @throws the first failure */
async function all(works: readonly Promise<void>[]): Promise<void> {
  for (const result of await Promise.allSettled(works)) {
    if (result.status === "rejected") throw result.reason;
  }
}

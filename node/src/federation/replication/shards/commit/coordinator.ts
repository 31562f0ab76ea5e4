/**
 * Runs two-phase commits from any node, and retries them after a conflict. It keeps nothing
 * durable: if it fails, the participants ask the decider.
 */
import type { Finish } from "#cluster/shards";
import { linkLimits } from "../../limits.ts";
import { hasCode, locked } from "../../parts.ts";
import type { ShardLinks } from "../shard-links.ts";
import { ask } from "./ask.ts";
import { Attempt, type Decided, type Plan } from "./attempt.ts";

const conflicts = ["KEY_LOCKED", "SHARD_TXN_ABORTED"];
/** The end of a request's time, which is left for the commit after the waits for locks. */
const reserveMs = linkLimits.forwardMsMax / 4;

export class Coordinator {
  readonly #links: ShardLinks;
  /** By shard id: the finishes of this turn of the event loop, which share an entry. */
  readonly #finishes = new Map<string, Finish[]>();
  #id: number | undefined;

  constructor(links: ShardLinks) {
    this.#links = links;
  }

  /**
   * Commits the parts at one revision. `makePlan` is called for each attempt, and must look at the
   * map anew.
   * @throws ClusterError; only after `REPLICA_IN_DOUBT` or `SHARD_RESPONSE_LOST` may it be applied
   */
  run<Planned extends Plan>(
    makePlan: () => Promise<Planned>,
  ): Promise<Decided & { readonly plan: Planned }> {
    const links = this.#links;
    const { parts } = links;
    const finishSoon = (shard: string, finish: Finish): void => this.#finishSoon(shard, finish);
    let isOrdered = false;
    return links.routed(async (endMs) => {
      for (const waitEndMs = endMs - reserveMs; ; isOrdered = true) {
        const plan = await makePlan();
        this.#id = (this.#id ?? parts.random()) + 1;
        const given = { links, id: this.#id, plan, isOrdered, waitEndMs, endMs, finishSoon };
        try {
          const { decision, responses } = await new Attempt(given).run();
          return { decision, responses, plan };
        } catch (error) {
          const isConflict = hasCode(error, conflicts);
          const isLate = parts.monotonicMs >= waitEndMs || parts.isClosed;
          if (isLate || (!isConflict && !hasCode(error, locked))) throw error;
          if (isOrdered || !isConflict) await parts.sleep(parts.random() % linkLimits.retryMs);
        }
      }
    });
  }

  #finishSoon(shard: string, finish: Finish): void {
    const finishes = this.#finishes.get(shard) ?? [];
    if (finishes.push(finish) > 1) return;
    this.#finishes.set(shard, finishes);
    const { parts } = this.#links;
    const send = async (): Promise<void> => {
      await parts.given.timers.pause();
      this.#finishes.delete(shard);
      await ask(this.#links, { shard, command: { finishes } });
    };
    parts.spawn(send());
  }
}

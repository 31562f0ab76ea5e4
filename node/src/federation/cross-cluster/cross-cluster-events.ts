/** What the chain's heights said about transactions across clusters: the latest from memory. */
import { readHeightNews, type HeightNews } from "@pyralog/chain/modules";
import { createHeight, type ChainEvent, type TxResult } from "@pyralog/chain/types";
import type { CommittedBlock, Node } from "#validator/drivers";
import type { HeightsRead } from "./machine/participant.ts";
import type { Timers } from "#ports";

const heightsRemembered = 100;
/** Of one answer: whoever is far behind asks again. */
const heightsAtOnce = 500n;

interface Decided {
  readonly height: bigint;
  readonly txs: readonly Uint8Array[];
  readonly response: {
    readonly txResults: readonly TxResult[];
    readonly events: readonly ChainEvent[];
  };
}

export class CrossClusterEvents {
  readonly #node: Pick<Node, "blockStore" | "stateStore" | "index">;
  readonly #timers: Timers;
  /** Of one height after the other; nothing for those that said nothing. */
  readonly #recent = new Map<bigint, HeightNews | undefined>();

  constructor(parts: {
    readonly node: Pick<Node, "blockStore" | "stateStore" | "index">;
    readonly timers: Timers;
  }) {
    this.#node = parts.node;
    this.#timers = parts.timers;
  }

  add({ height, block, response }: CommittedBlock): void {
    this.#recent.set(height, newsOf({ height, txs: block.txs, response }));
    this.#recent.delete(height - BigInt(heightsRemembered));
  }

  async read(from: bigint): Promise<HeightsRead> {
    const base: bigint = this.#node.blockStore.base;
    const start = from > base ? from : base;
    const news: HeightNews[] = [];
    let height = start;
    for (; height < start + heightsAtOnce && height <= this.#node.index.height; height++) {
      const known = this.#recent.has(height);
      const found = known ? this.#recent.get(height) : await this.#load(height);
      // A height that cannot be loaded is reported as pruned, not asked for again and again.
      if (found === "gone" && height === start) return { base: start + 1n, through: start, news };
      if (found === "gone") break;
      if (found !== undefined) news.push(found);
    }
    return { base, through: height - 1n, news };
  }

  /** Consensus goes on between two old heights. */
  async #load(at: bigint): Promise<HeightNews | undefined | "gone"> {
    await this.#timers.pause();
    const height = createHeight(at);
    const response = await this.#node.stateStore.loadResults(height);
    if (response === undefined) return "gone";
    if (!saysAnything(response)) return undefined;
    const block = await this.#node.blockStore.loadBlock(height);
    return block === undefined ? "gone" : newsOf({ height, txs: block.txs, response });
  }
}

function newsOf({ height, txs, response }: Decided): HeightNews | undefined {
  if (!saysAnything(response)) return undefined;
  const { txResults: results, events } = response;
  return readHeightNews({ height, txs, results, events });
}

function saysAnything({ txResults, events }: Decided["response"]): boolean {
  return events.some(isAbout) || txResults.some((result) => result.events.some(isAbout));
}

function isAbout({ type }: ChainEvent): boolean {
  return type.startsWith("across_");
}

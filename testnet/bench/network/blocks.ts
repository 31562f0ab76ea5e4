/** Follows a chain's blocks over the RPC: how many transactions are in them, and how far apart. */
import { JsonNode, timeFromRfc3339 } from "@pyralog/chain/types";
import { createRpc, type Rpc } from "@pyralog/sdk/client";

interface Block {
  readonly height: number;
  readonly txs: number;
  readonly timeMs: number;
}

export class Blocks {
  readonly #rpc: Rpc;
  readonly #executors: readonly Rpc[];
  readonly #blocks: Block[] = [];
  #height = 0;
  #refresh: Promise<void> | undefined;
  #refreshedMs = 0;

  /** @param executors nodes that must have executed a block before it counts */
  constructor(url: string, executors: readonly string[] = []) {
    this.#rpc = createRpc(url);
    this.#executors = executors.map((one) => createRpc(one));
  }

  get list(): readonly Block[] {
    return this.#blocks;
  }

  /** Polls at most ten times a second, to keep its own cost out of the measurement. */
  async committed(): Promise<number> {
    const nowMs = performance.now();
    if (nowMs - this.#refreshedMs > 100) {
      this.#refresh ??= this.#update().finally(() => {
        this.#refresh = undefined;
        this.#refreshedMs = performance.now();
      });
    }
    await this.#refresh;
    return this.#blocks.reduce((sum, { txs }) => sum + txs, 0);
  }

  async #update(): Promise<void> {
    const from = this.#height + 1;
    const executed = Math.min(...(await Promise.all(this.#executors.map(fetchExecutedHeight))));
    if (executed < from || (await fetchHeight(this.#rpc)) < from) return;
    const answer = await this.#rpc.call("blockchain", {
      minHeight: String(from),
      maxHeight: String(Math.min(from + 19, executed)),
    });
    for (const meta of metasOf(answer).toReversed()) {
      if (meta.height !== this.#height + 1) continue;
      this.#blocks.push(meta);
      this.#height = meta.height;
    }
  }
}

/** Uses only `status`, which CometBFT answers with any application. */
export async function fetchHeight(rpc: Rpc): Promise<number> {
  const answer = await rpc.call("status", {});
  if (!isStatusAnswer(answer)) throw new Error("status: an answer of another shape");
  return Number(answer.sync_info.latest_block_height);
}

/** CometBFT stores a block, and shows it in `status`, before it is executed. */
async function fetchExecutedHeight(rpc: Rpc): Promise<number> {
  const info = new JsonNode(await rpc.call("abci_info", {})).get("response");
  return Number(info.get("last_block_height").int64());
}

interface StatusAnswer {
  readonly sync_info: { readonly latest_block_height: string };
}

function isStatusAnswer(answer: unknown): answer is StatusAnswer {
  return typeof answer === "object" && answer !== null && "sync_info" in answer;
}

interface BlockchainAnswer {
  readonly block_metas: readonly {
    readonly num_txs: string;
    readonly header: { readonly height: string; readonly time: string };
  }[];
}

function metasOf(answer: unknown): readonly Block[] {
  if (!isBlockchainAnswer(answer)) throw new Error("blockchain: an answer of another shape");
  return answer.block_metas.map(({ num_txs: txs, header }) => ({
    height: Number(header.height),
    txs: Number(txs),
    timeMs: Number(timeFromRfc3339(header.time) / 1_000_000n),
  }));
}

function isBlockchainAnswer(answer: unknown): answer is BlockchainAnswer {
  return typeof answer === "object" && answer !== null && "block_metas" in answer;
}

export function intervalsOf(blocks: readonly Block[]): readonly number[] {
  return blocks.slice(1).map(({ timeMs }, index) => timeMs - (blocks[index]?.timeMs ?? timeMs));
}

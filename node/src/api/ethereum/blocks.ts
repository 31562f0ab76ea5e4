/**
 * Blocks as Ethereum's tools see them: the header, and those transactions that ran as Ethereum's.
 * Native ones change balances and are not listed. A few blocks are kept, since whoever asks for a
 * receipt asks for its block next.
 */
import type { BlockContents, ChainView } from "./chain-view.ts";
import { headerFromRlp, type EthereumHeader } from "./header.ts";
import { limits } from "./limits.ts";
import { sizeOfList } from "./rlp.ts";
import { data } from "./spelling.ts";
import { isEthereumTx } from "./transaction.ts";
import { resultWire, type EthereumResult } from "./wires.ts";

export interface RanTransaction {
  readonly bytes: Uint8Array;
  readonly result: EthereumResult;
  readonly succeeded: boolean;
  /** Among the block's transactions of Ethereum. */
  readonly index: number;
  /** Of this one and all before it. */
  readonly cumulativeGas: bigint;
  /** The number of its first log in the block. */
  readonly firstLog: number;
}

export interface EthereumBlock {
  readonly header: EthereumHeader;
  readonly txs: readonly RanTransaction[];
  readonly sizeBytes: number;
}

export class EthereumBlocks {
  readonly #view: ChainView["blocks"];
  readonly #known = new Map<bigint, Promise<EthereumBlock | undefined>>();
  /** Of blocks that were shown: whoever knows a hash has mostly seen it here. */
  readonly #heights = new Map<string, bigint>();

  constructor(view: ChainView["blocks"]) {
    this.#view = view;
  }

  /** By its hash, if it can be shown. */
  async heightOf(hash: string): Promise<bigint | undefined> {
    // The index learns the latest block's hash only from the next block.
    await this.latest();
    return this.#heights.get(hash) ?? (await this.#view.heightOfBlock(hash));
  }

  /** The highest block that can be shown whole; its state is never behind it. */
  async latest(): Promise<bigint> {
    const newest = this.#view.newest();
    if (newest === 0n || (await this.at(newest)) !== undefined) return newest;
    return newest - 1n;
  }

  /** Nothing where contracts came later, or the node keeps it no more. */
  async at(height: bigint): Promise<EthereumBlock | undefined> {
    const known = this.#known.get(height);
    if (known !== undefined) return known;
    const loading = this.#load(height);
    this.#known.set(height, loading);
    const [oldest] = this.#known.keys();
    if (this.#known.size > limits.blocksRemembered && oldest !== undefined) {
      this.#known.delete(oldest);
    }
    try {
      const block = await loading;
      // The next block may bring its header.
      if (block === undefined) this.#known.delete(height);
      return block;
    } catch (error) {
      this.#known.delete(height);
      throw error;
    }
  }

  async ofTx(
    hash: string,
  ): Promise<{ readonly block: EthereumBlock; readonly tx: RanTransaction } | undefined> {
    const height = await this.#view.heightOfTx(hash);
    const block = height === undefined ? undefined : await this.at(height);
    const tx = block?.txs.find(({ result }) => data(result.hash) === hash);
    return block === undefined || tx === undefined ? undefined : { block, tx };
  }

  async #load(height: bigint): Promise<EthereumBlock | undefined> {
    if (height < 0n || height > this.#view.newest()) return undefined;
    const rlp = await this.#view.header(height);
    if (rlp === undefined) return undefined;
    const header = headerFromRlp(rlp);
    // Before the first block there is a header alone.
    const contents = height === 0n ? { txs: [], results: [] } : await this.#view.contents(height);
    if (contents === undefined) return undefined;
    const txs = [...ranIn(contents)];
    this.#heights.set(header.hash, height);
    const [oldest] = this.#heights.keys();
    if (this.#heights.size > limits.hashesRemembered && oldest !== undefined) {
      this.#heights.delete(oldest);
    }
    return { header, txs, sizeBytes: sizeOf(header, txs) };
  }
}

function* ranIn({ txs, results }: BlockContents): Generator<RanTransaction> {
  let [index, firstLog] = [0, 0];
  let cumulativeGas = 0n;
  for (const [place, bytes] of txs.entries()) {
    const outcome = results[place];
    // One without data was refused before it ran: for Ethereum it is in no block.
    if (outcome === undefined || outcome.data.length === 0 || !isEthereumTx(bytes)) continue;
    const result = resultWire.decode(outcome.data);
    cumulativeGas += result.gasUsed;
    yield { bytes, result, succeeded: outcome.code === 0, index, cumulativeGas, firstLog };
    index++;
    firstLog += result.logs.length;
  }
}

/** Of header, transactions, no uncles and no withdrawals as one list. */
function sizeOf(header: EthereumHeader, txs: readonly RanTransaction[]): number {
  // A typed transaction stands in its block as a string, whose length takes as much as a list's.
  const sizes = txs.map(({ bytes, result }) =>
    result.type === 0 ? bytes.length : sizeOfList(bytes.length),
  );
  const listed = sizeOfList(sizes.reduce((sum, size) => sum + size, 0));
  return sizeOfList(header.sizeBytes + listed + 2);
}

/**
 * Headers, validators and evidence of the heights before a state-synced node's first block, in the
 * verified pages in which they arrived. Evidence about those heights is verified against them.
 */
import { defined } from "@pyralog/chain/base";
import { isExpired, type ChainPosition } from "@pyralog/chain/evidence";
import { decodeHistory, type HistoryBlock } from "@pyralog/chain/state-sync";
import type { Height } from "@pyralog/chain/types";
import { numberKey, type RecordTable } from "#storage";

const keyOf = (top: bigint): Uint8Array => numberKey("history", top);
const end = keyOf(2n ** 63n);

export class HistoryStore {
  readonly #records: RecordTable;

  constructor(records: RecordTable) {
    this.#records = records;
  }

  /** A page is stored under the height of its first header, the highest. */
  save(top: Height, page: Uint8Array): Promise<void> {
    return this.#records.write([this.#records.put(keyOf(top), page)]);
  }

  /** The blocks of one page from this height downwards; none if the height is not stored. */
  async load(height: Height): Promise<readonly HistoryBlock[]> {
    const blocks = await this.#firstPage(height);
    return blocks.filter(({ header }) => header.height <= height);
  }

  async lowest(): Promise<HistoryBlock | undefined> {
    return (await this.#firstPage(0n)).at(-1);
  }

  async highest(): Promise<HistoryBlock | undefined> {
    const range = { from: keyOf(0n), to: end, reverse: true, limit: 1 };
    for await (const [, page] of this.#records.scan(range)) return blocksOf(page)[0];
    return undefined;
  }

  /** @yields the blocks of each page, the lowest page first */
  async *pages(): AsyncGenerator<readonly HistoryBlock[]> {
    for await (const [, page] of this.#records.scan({ from: keyOf(0n), to: end })) {
      yield blocksOf(page);
    }
  }

  /** Deletes the lowest page once all of it has expired. Resolves with false if there is none. */
  async prune(position: ChainPosition): Promise<boolean> {
    const [top] = await this.#firstPage(0n);
    if (top === undefined) return false;
    const { header } = top;
    if (isExpired(header, position)) {
      await this.#records.write([this.#records.erase(keyOf(header.height))]);
    }
    return true;
  }

  async #firstPage(from: bigint): Promise<readonly HistoryBlock[]> {
    for await (const [, page] of this.#records.scan({ from: keyOf(from), to: end, limit: 1 })) {
      return blocksOf(page);
    }
    return [];
  }
}

function blocksOf(page: Uint8Array): readonly HistoryBlock[] {
  return defined(decodeHistory(page), "a stored page was verified");
}

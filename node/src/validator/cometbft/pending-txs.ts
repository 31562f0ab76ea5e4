/**
 * A mirror of CometBFT's mempool, made from the CheckTx calls that fill it. CometBFT rechecks every
 * pending transaction after each block, so one that is not checked again has left the mempool.
 */
import type { CheckTxResponse } from "@pyralog/chain/abci";
import { latin1FromBytes } from "@pyralog/chain/base";
import type { SentTx } from "@pyralog/chain/mempool";
import { txKeys } from "@pyralog/chain/types";

interface Pending extends SentTx {
  /** The application's height at the last check. */
  checkedAt: bigint;
}

/** Four times CometBFT's default mempool size. Transactions beyond are not shown. */
const txsMax = 20_000;
const bytesMax = 64 * 1024 * 1024;

export class PendingTxs {
  readonly #txs = new Map<string, Pending>();
  #bytes = 0;

  get size(): number {
    return this.#txs.size;
  }

  get bytes(): number {
    return this.#bytes;
  }

  has(hash: Uint8Array): boolean {
    return this.#txs.has(latin1FromBytes(hash));
  }

  all(): readonly SentTx[] {
    return [...this.#txs.values()];
  }

  sent(): readonly SentTx[] {
    return this.all().filter(({ sender }) => sender !== "");
  }

  ofSender(name: string): readonly SentTx[] {
    return this.all().filter(({ sender }) => sender === name);
  }

  accepted(check: {
    key: string;
    tx: Uint8Array;
    height: bigint;
    response: CheckTxResponse;
  }): void {
    const { key, tx, height, response } = check;
    const known = this.#txs.get(key);
    if (known !== undefined) return void (known.checkedAt = height);
    const attributes = response.events.find(({ type }) => type === "mempool")?.attributes;
    if (attributes === undefined || this.size >= txsMax || this.#bytes >= bytesMax) return;
    const value = (name: string): string => attributes.find((one) => one.key === name)?.value ?? "";
    const sequence = BigInt(value("sequence"));
    this.#txs.set(key, { tx, sender: value("sender"), sequence, checkedAt: height });
    this.#bytes += tx.length;
  }

  remove(key: string): void {
    this.#bytes -= this.#txs.get(key)?.tx.length ?? 0;
    this.#txs.delete(key);
  }

  /** Called once the block is indexed, so a transaction is always either here or in the index. */
  indexed(height: bigint, txs: readonly Uint8Array[]): void {
    if (this.size === 0) return;
    for (const key of txKeys(txs)) this.remove(key);
    for (const [key, { checkedAt }] of this.#txs) if (checkedAt < height - 1n) this.remove(key);
  }
}

import { txKey, txKeys } from "#types";
import { limits } from "../limits.ts";
import type { Transaction } from "./admission.ts";
import { decodeTransaction, type TransactionDecoder } from "./transaction.ts";

export interface HashedTx {
  readonly bytes: Uint8Array;
  /** Its `txKey`. */
  readonly key: string;
}

export function hashTx(bytes: Uint8Array): HashedTx {
  return { bytes, key: txKey(bytes) };
}

/** All of a block, hashed once for whoever asks. */
export function hashEachTx(txs: readonly Uint8Array[]): readonly HashedTx[] {
  const keys = txKeys(txs);
  return txs.map((bytes, index) => ({ bytes, key: keys[index] ?? txKey(bytes) }));
}

/**
 * Decoded transactions by the hash of their bytes, the oldest going first: CheckTx decodes, and
 * the proposal and the block find what it decoded. Only what was let in is remembered, or whoever
 * sends what is refused would push out what others have paid for.
 */
export class TransactionCache {
  readonly #decoder: TransactionDecoder;
  readonly #max: { readonly transactions: number; readonly bytes: number };
  readonly #known = new Map<string, Transaction>();
  #bytes = 0;

  constructor(
    decoder: TransactionDecoder,
    max: { readonly transactions: number; readonly bytes: number },
  ) {
    this.#decoder = decoder;
    this.#max = max;
  }

  /** @throws TxError */
  decode({ key, bytes }: HashedTx): Transaction {
    const known = this.#known.get(key);
    if (known !== undefined) return known;
    // A small view of a large message would keep all of it alive; the pool shares small pieces.
    const around = bytes.buffer.byteLength - bytes.length;
    const own = around <= limits.bytesAroundTxMax ? bytes : bytes.slice();
    return decodeTransaction(own, this.#decoder);
  }

  /** Whether it is in a module's own form; told without decoding it. */
  isFormed({ bytes: [first = 0] }: HashedTx): boolean {
    return this.#decoder.forms?.some(({ begins }) => begins(first)) ?? false;
  }

  /** The ante chain has let it in. */
  remember({ key }: HashedTx, transaction: Transaction): void {
    if (this.#known.has(key)) return;
    this.#known.set(key, transaction);
    this.#bytes += transaction.bytes.length;
    this.#forgetOldest();
  }

  /** A block that holds it was committed: its bytes will not be asked about again. */
  forget(key: string): void {
    const known = this.#known.get(key);
    if (known === undefined) return;
    this.#known.delete(key);
    this.#bytes -= known.bytes.length;
  }

  #forgetOldest(): void {
    const { transactions, bytes } = this.#max;
    if (this.#known.size <= transactions && this.#bytes <= bytes) return;
    for (const [key, { bytes: own }] of this.#known) {
      if (this.#known.size <= transactions && this.#bytes <= bytes) return;
      this.#known.delete(key);
      this.#bytes -= own.length;
    }
  }
}

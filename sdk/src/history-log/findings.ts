import { bigEndian, concatBytes, fromBigEndian } from "@pyralog/chain/base";
import { sha256 } from "@pyralog/chain/crypto";

export interface Finding {
  /**
   * - `rolled-back`, `rewritten`: the log does not extend a known head.
   * - `log-lost`: the cluster lacks another log that it anchored, which this one may have replaced.
   * - `log-damaged`: its entries do not make its own head, or differ by how they are read.
   * - `value-altered`, `value-removed`: a past value differs, or is gone without an erasure.
   * - `record-changed`, `record-missing`, `record-unlogged`: a record differs from its last entry.
   */
  readonly kind:
    | "rolled-back"
    | "rewritten"
    | "log-lost"
    | "log-damaged"
    | "value-altered"
    | "value-removed"
    | "record-changed"
    | "record-missing"
    | "record-unlogged";
  readonly key: Uint8Array | undefined;
  readonly message: string;
}

export const findingsKept = 100;

export class Findings {
  /** The first ones. */
  readonly kept: Finding[] = [];
  count = 0;

  add(kind: Finding["kind"], { key, message }: { key?: Uint8Array; message: string }): void {
    if (this.count++ < findingsKept) this.kept.push({ kind, key: key?.slice(), message });
  }
}

/**
 * Tells in constant memory whether two passes have read the same entries. The cluster does not know
 * the key of the hash, so it cannot make two different sets sum alike.
 */
export class Tally {
  readonly #key = crypto.getRandomValues(new Uint8Array(16));
  #balance = 0n;

  get isEven(): boolean {
    return this.#balance === 0n;
  }

  add(index: number, leafHash: Uint8Array): void {
    this.#balance += this.#termOf(index, leafHash);
  }

  remove(index: number, leafHash: Uint8Array): void {
    this.#balance -= this.#termOf(index, leafHash);
  }

  #termOf(index: number, leafHash: Uint8Array): bigint {
    const hash = sha256(concatBytes([this.#key, bigEndian(BigInt(index), 8), leafHash]));
    return fromBigEndian(hash.subarray(0, 16));
  }
}

/**
 * A shard's locks for cross-cluster transactions, which the root follows. They last until the chain
 * decides, so they reserve no revision, and reads do not wait for them.
 */
import { bigEndian, fromBigEndian } from "@pyralog/chain/base";
import { message, repeated, safeUint64, uint64, type MessageValue } from "@pyralog/chain/codec";
import type { KeyRange, MachineStore } from "#cluster/mvcc";
import { KeyLocks } from "./key-locks.ts";
import { commitLimits } from "./limits.ts";
import { lockedRangeWire } from "./messages.ts";
import { nameOf } from "./prepared-parts.ts";

const folder = "shards/held/";
const madeUpFolder = "shards/made-up/";

const holdWire = message("pyralog.shards.ChainHold", {
  /** The transaction's id on the chain. */
  id: uint64(1),
  revision: safeUint64(2),
  ranges: repeated(3, lockedRangeWire),
});
export type ChainHold = MessageValue<typeof holdWire>;

export class ChainHolds {
  readonly #store: MachineStore;
  readonly #holds = new Map<bigint, ChainHold>();
  readonly #locks = new KeyLocks();

  constructor(store: MachineStore) {
    this.#store = store;
  }

  loaded(): void {
    for (const [, encoded] of this.#store.scan(folder)) this.#hold(holdWire.decode(encoded));
  }

  get isEmpty(): boolean {
    return this.#holds.size === 0;
  }

  get ids(): readonly bigint[] {
    return [...this.#holds.keys()];
  }

  get(id: bigint): ChainHold | undefined {
    return this.#holds.get(id);
  }

  touches(range: KeyRange): boolean {
    return this.#locks.touches(range);
  }

  has(key: string): boolean {
    return this.#locks.has(key);
  }

  /** Replaces an earlier hold of the same transaction. */
  set(hold: ChainHold): void {
    this.#locks.free(hold.id);
    this.#hold(hold);
    this.#store.set(folder + hold.id, holdWire.encode(hold).slice());
  }

  delete(id: bigint): void {
    this.#locks.free(id);
    if (this.#holds.delete(id)) this.#store.delete(folder + id);
  }

  /** The transaction that this shard made up for at that revision, after a restore. */
  madeUpAt(revision: number): bigint | undefined {
    const id = this.#store.get(madeUpFolder + nameOf(revision));
    return id === undefined ? undefined : fromBigEndian(id);
  }

  keepMadeUp({ id, revision }: Pick<ChainHold, "id" | "revision">): void {
    this.#store.set(madeUpFolder + nameOf(revision), bigEndian(id, 8));
    for (const [name] of this.#store.scan(madeUpFolder).slice(0, -commitLimits.madeUpMax)) {
      this.#store.delete(name);
    }
  }

  #hold(hold: ChainHold): void {
    this.#holds.set(hold.id, hold);
    this.#locks.hold(hold.id, hold.ranges);
  }
}

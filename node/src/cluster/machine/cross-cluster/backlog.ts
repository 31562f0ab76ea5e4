/**
 * Whether the chain may have decided what the cluster has not followed yet. After a change of the
 * leader that concerns the keys that are held, since all members may have been away; after a backup
 * was restored it may concern any. A leader that has caught up with the chain ends it.
 */
import type { TableWrite } from "#ports";
import { noteKey, type MachineStore } from "#cluster/mvcc";

const noteName = "across/backlog";
const concerns = { held: 1, all: 2, skips: 4 } as const;

/** Whoever restores a backup writes it over what the backup says. */
export const restoredNote: TableWrite = {
  key: noteKey(noteName),
  value: Uint8Array.of(concerns.all),
};

export class Backlog {
  readonly #store: MachineStore;
  /** As the note has it: every request looks here. */
  #bits = 0;

  constructor(store: MachineStore) {
    this.#store = store;
  }

  loaded(): void {
    this.#bits = this.#store.get(noteName)?.[0] ?? 0;
  }

  get isEmpty(): boolean {
    return this.#bits === 0;
  }

  get concernsAll(): boolean {
    return (this.#bits & concerns.all) > 0;
  }

  /** Whether the operator goes on without blocks that are gone. */
  get maySkip(): boolean {
    return (this.#bits & concerns.skips) > 0;
  }

  add(what: keyof typeof concerns): void {
    this.#set(this.#bits | concerns[what]);
  }

  /** The operator goes on, whatever is missing: only what is held still waits. */
  skip(): void {
    this.#set((this.#bits & concerns.held) | concerns.skips);
  }

  clear(): void {
    this.#bits = 0;
    this.#store.delete(noteName);
  }

  #set(bits: number): void {
    this.#bits = bits;
    this.#store.set(noteName, Uint8Array.of(bits));
  }
}

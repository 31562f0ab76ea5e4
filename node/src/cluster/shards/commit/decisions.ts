/**
 * A decider's record of its decisions, by the participants' reservations. Only commits are kept,
 * until the participant has finished them. An abort raises the fence of the participant's slot, at
 * and below which nothing is committed any more.
 */
import { embedded, message, safeUint64, type MessageValue } from "@pyralog/chain/codec";
import type { MachineStore } from "#cluster/mvcc";
import { decisionWire, type Decision, type Finish, type Inquiry } from "./messages.ts";
import { nameOf } from "./prepared-parts.ts";

const commitFolder = "shards/committed/";
const fenceFolder = "shards/fence/";

const commitWire = message("pyralog.shards.Committed", {
  id: safeUint64(1),
  reservation: safeUint64(2),
  decision: embedded(3, decisionWire),
});
type Committed = MessageValue<typeof commitWire>;

const fenceWire = message("pyralog.shards.Fence", {
  fence: safeUint64(1),
  /** Commits of lower reservations are no longer recorded. */
  settled: safeUint64(2),
});

export class Decisions {
  readonly #store: MachineStore;
  readonly #stride: number;
  /** By slot, then by reservation. No inner map is empty. */
  readonly #commits = new Map<number, Map<number, Committed>>();
  readonly #unsaved = new Set<Committed>();

  /** A revision's slot is its remainder by `stride`. */
  constructor(store: MachineStore, stride: number) {
    this.#store = store;
    this.#stride = stride;
  }

  loaded(): void {
    for (const [, encoded] of this.#store.scan(commitFolder)) this.#add(commitWire.decode(encoded));
  }

  /** Call before the notes are taken. */
  save(): void {
    for (const commit of this.#unsaved) {
      this.#store.set(commitFolder + nameOf(commit.reservation), commitWire.encode(commit).slice());
    }
    this.#unsaved.clear();
  }

  /** The slots of the participants that may not have finished a commit yet. */
  get slots(): readonly number[] {
    return [...this.#commits.keys()];
  }

  /** The slot's first revision above all reservations with a recorded commit. */
  above(slot: number): number {
    const reservations = [...(this.#commits.get(slot)?.keys() ?? [])];
    return reservations.reduce((one, other) => Math.max(one, other), slot) + this.#stride;
  }

  mayCommit(reservation: number): boolean {
    const { fence, settled } = this.#fenceOf(reservation);
    return reservation > fence && reservation >= settled && !this.#find(reservation);
  }

  commit({ id, reservation }: Inquiry, decision: Decision): void {
    const commit = { id, reservation, decision };
    this.#add(commit);
    this.#unsaved.add(commit);
  }

  /** Aborts the part unless it is committed. */
  inquire({ id, reservation }: Inquiry): Finish {
    const found = this.#find(reservation);
    if (found?.id === id) return { reservation, decision: found.decision, isLost: false };
    const { fence, settled } = this.#fenceOf(reservation);
    if (reservation > fence) this.#setFence(reservation, { fence: reservation, settled });
    return { reservation, decision: undefined, isLost: reservation < settled };
  }

  /** Forgets the commits below a reservation of the same slot. */
  settle(below: number): void {
    const { fence, settled } = this.#fenceOf(below);
    if (below <= settled) return;
    this.#setFence(below, { fence, settled: below });
    const commits = this.#commits.get(below % this.#stride);
    for (const [reservation, commit] of commits ?? []) {
      if (reservation >= below) continue;
      commits?.delete(reservation);
      if (!this.#unsaved.delete(commit)) this.#store.delete(commitFolder + nameOf(reservation));
    }
    if (commits?.size === 0) this.#commits.delete(below % this.#stride);
  }

  #add(commit: Committed): void {
    const slot = commit.reservation % this.#stride;
    const commits = this.#commits.get(slot) ?? new Map<number, Committed>();
    this.#commits.set(slot, commits.set(commit.reservation, commit));
  }

  #find(reservation: number): Committed | undefined {
    return this.#commits.get(reservation % this.#stride)?.get(reservation);
  }

  #fenceOf(reservation: number): MessageValue<typeof fenceWire> {
    const encoded = this.#store.get(fenceFolder + (reservation % this.#stride));
    return encoded === undefined ? fenceWire.empty() : fenceWire.decode(encoded);
  }

  #setFence(reservation: number, fence: MessageValue<typeof fenceWire>): void {
    this.#store.set(fenceFolder + (reservation % this.#stride), fenceWire.encode(fence).slice());
  }
}

/**
 * Revisions that prepared transactions have reserved on this shard. Their writes will be inserted
 * above the reservation, so reads and watches of their keys stop there. Derived, and not stored.
 */
import { InFlight } from "@pyralog/chain/base";
import { endless, type KeyRange } from "#cluster/mvcc";

/** What drivers wait for, in place of a prefix, to learn that a reservation has ended. */
export const reservationEnded: string = `${endless}reservation`;

export class Reservations {
  /** The ranges that may be written, by the reserved revision. */
  readonly #open = new InFlight<number, readonly KeyRange[]>();
  readonly #ended: () => void;

  constructor(ended: () => void) {
    this.#ended = ended;
  }

  /** The caller raises the shard's revision to `revision`, so each is above all earlier ones. */
  add(revision: number, written: readonly KeyRange[]): void {
    this.#open.set(revision, written);
  }

  /** Call after the writes are complete, or dropped. */
  end(revision: number): void {
    if (this.#open.delete(revision)) this.#ended();
  }

  /** The lowest reservation that may write a key of the range; infinite if there is none. */
  lowestIn({ from, to }: KeyRange): number {
    let lowest = Number.POSITIVE_INFINITY;
    for (const [revision, written] of this.#open.entries()) {
      if (revision < lowest && written.some((one) => one.from < to && from < one.to)) {
        lowest = revision;
      }
    }
    return lowest;
  }
}

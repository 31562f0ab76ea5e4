/** Reserves ids through the Raft log, for one term's leader. */
import { ClusterError } from "#cluster/mvcc";
import type { IdRange } from "#cluster/obelisk";
import type { Group } from "./group.ts";
import type { Reservations } from "./id-issuer.ts";

export class LogReservations implements Reservations {
  readonly #group: Group;
  readonly #term: number;

  constructor({ group, term }: { readonly group: Group; readonly term: number }) {
    this.#group = group;
    this.#term = term;
  }

  async reserve(wanted: { readonly nowMs: bigint; readonly count: bigint }): Promise<IdRange> {
    const term = BigInt(this.#term);
    const answer = await this.#group.propose({ reserveIds: { term, ...wanted } });
    if (answer.kind === "refused") throw answer.error;
    const outcome = answer.value;
    // Request ids are random, so another member's reservation could match this request.
    if (outcome.kind === "reserveIds" && outcome.term === term) return outcome;
    throw new ClusterError("TIMEOUT");
  }

  /** Only a leader issues ids, so confirm that this member still leads in the same term. */
  confirm(): Promise<void> {
    return this.#group.readAsLeader(this.#term);
  }
}

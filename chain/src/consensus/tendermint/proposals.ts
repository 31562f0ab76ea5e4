/** The proposals of one height, one per round, and whose turn each round is. */
import { assert } from "#base";
import {
  incrementProposerPriority,
  type Proposal,
  type Round,
  type Validator,
  type ValidatorSet,
} from "#types";
import { drawProposer } from "../pos/beacon.ts";
import { firstRound, limits } from "./limits.ts";

interface Turn {
  readonly round: Round;
  readonly set: ValidatorSet;
}

interface Draw {
  readonly seed: Uint8Array;
  readonly height: bigint;
}

export class Proposals {
  readonly #draw: Draw | undefined;
  readonly #firstTurn: Turn;
  #turn: Turn;
  readonly #proposers = new Map<Round, Validator>();
  readonly #accepted = new Map<Round, Proposal>();

  constructor(validators: ValidatorSet, draw?: Draw) {
    this.#draw = draw;
    this.#firstTurn = { round: firstRound, set: validators };
    this.#turn = this.#firstTurn;
  }

  /**
   * proposer(h, r): by priority, so many turns after the height's own, counted one by one: several
   * at once may come out otherwise where a validator has just joined. They are counted from the
   * last round asked for; the caller bounds how far ahead it asks.
   */
  proposerOf(round: Round): Validator {
    const known = this.#proposers.get(round);
    if (known !== undefined) return known;
    if (this.#draw !== undefined) {
      const drawn = drawProposer(this.#firstTurn.set, { ...this.#draw, round });
      this.#proposers.set(round, drawn);
      return drawn;
    }
    let { round: counted, set } = this.#turn.round <= round ? this.#turn : this.#firstTurn;
    for (; counted < round; counted++) set = incrementProposerPriority(set, 1);
    this.#turn = { round, set };
    this.#proposers.set(round, set.proposer);
    return set.proposer;
  }

  get(round: Round): Proposal | undefined {
    return this.#accepted.get(round);
  }

  /** A verified proposal, the first of its round: a second one is never taken. */
  accept(proposal: Proposal): void {
    assert(!this.#accepted.has(proposal.round), "a round has one proposal");
    this.#accepted.set(proposal.round, proposal);
  }

  /** Those whose blocks are worth their memory, the latest round first. */
  get newest(): readonly Proposal[] {
    const rounds = [...this.#accepted.values()].toSorted((left, right) => right.round - left.round);
    return rounds.slice(0, limits.proposedBlocksMax);
  }
}

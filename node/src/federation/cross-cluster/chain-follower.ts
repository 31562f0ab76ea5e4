/**
 * While this member leads, writes the chain's decisions to the cluster's log and sends the
 * cluster's votes back. `Participant` decides what to do; this driver carries it out.
 */
import type { PreparedPart } from "#cluster/machine";
import { featureLevel } from "#cluster/mvcc";
import {
  Participant,
  type ParticipantEffect,
  type ParticipantInput,
  type ParticipantOptions,
  type HeightsRead,
} from "./machine/participant.ts";
import type { Gap, Recalled } from "./machine/gap.ts";
import type { ClusterMember, Follower, FollowerParts } from "#cluster/drivers";

/** The chain, as this member's node knows it. */
export interface ChainLink extends Omit<ParticipantOptions, "state"> {
  /** Reads the events of heights from this one on: some of them, or all up to the newest. */
  readonly read: (from: bigint) => Promise<HeightsRead>;
  /** Resolves with undefined where the chain's state cannot be queried. */
  readonly recall: (gap: Gap) => Promise<Recalled | undefined>;
  /** Submits votes to the chain. They may get lost. */
  readonly answer: (parts: readonly PreparedPart[]) => void;
}

type Parts = FollowerParts & { readonly chain: ChainLink };

/** Enables cross-cluster transactions for the member's cluster. */
export function followChain(member: Pick<ClusterMember, "follow">, chain: ChainLink): void {
  member.follow((parts) => new ChainFollower({ ...parts, chain }));
}

class ChainFollower implements Follower {
  readonly #parts: Parts;
  #federation: Participant | undefined;
  #term = 0;
  #height = 0n;
  /** A proposal was refused, so it is retried at the next tick rather than in a tight loop. */
  #isRefused = false;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  heightDecided(height: bigint): void {
    this.#height = height;
    this.#step(this.#federation, { kind: "height", height });
  }

  tick(): void {
    const { role, hardState } = this.#parts.group.status;
    if (role !== "leader") {
      this.#federation = undefined;
    } else if (this.#federation === undefined || this.#term !== hardState.term) {
      this.#begin(hardState.term);
    } else if (this.#isRefused) {
      this.#isRefused = false;
      this.#step(this.#federation, { kind: "proposed" });
    } else if (this.#parts.state.machine.replicas.routes.shards.isUnified) {
      this.#step(this.#federation, { kind: "voted" });
    }
  }

  #begin(term: number): void {
    const { chain, state } = this.#parts;
    this.#term = term;
    this.#isRefused = false;
    const open: ChainLink["open"] = (part) => {
      const hasPrices = state.machine.features.level >= featureLevel.recovery;
      return chain.open(hasPrices ? part : { sender: part.sender, sealed: part.sealed });
    };
    this.#federation = new Participant({ ...chain, open, state: () => state.machine.across });
    this.#step(this.#federation, { kind: "height", height: this.#height });
  }

  /** Ignores results for a participant from an earlier leadership term. */
  #step(federation: Participant | undefined, input: ParticipantInput): void {
    if (federation === undefined || federation !== this.#federation) return;
    for (const effect of federation.step(input)) {
      this.#carryOut(federation, effect).catch(this.#parts.failed);
    }
  }

  async #carryOut(federation: Participant, effect: ParticipantEffect): Promise<void> {
    const { chain, group, log } = this.#parts;
    switch (effect.kind) {
      case "read":
        this.#step(federation, { kind: "read", heights: await chain.read(effect.from) });
        return;
      case "propose": {
        const answer = await group.order({ chainHeight: effect.chainHeight });
        if (answer.kind === "ok") this.#step(federation, { kind: "proposed" });
        else if (federation === this.#federation) this.#isRefused = true;
        return;
      }
      case "answer":
        chain.answer(effect.parts);
        return;
      case "recall": {
        const { gap } = effect;
        this.#step(federation, { kind: "recalled", gap, recalled: await chain.recall(gap) });
        return;
      }
      case "skipped": {
        const { from, to, missed, isComplete } = effect;
        const level = isComplete && missed === 0 ? "info" : "warn";
        const message = isComplete
          ? "the cluster goes on without old blocks"
          : "the cluster goes on without old blocks: what it voted for in them is partly unknown";
        log.write(level, message, { from, to, through: to, missed });
        return;
      }
      case "missing":
        log.write("error", "the cluster cannot catch up with the chain: blocks are gone here", {
          from: effect.from,
          to: effect.to,
          remedy:
            "start this cluster on a node that still has them, restore a later backup, " +
            "or go on without them: pyralog cluster skip-blocks --help",
        });
    }
  }
}

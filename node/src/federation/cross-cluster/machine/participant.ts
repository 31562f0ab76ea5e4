/**
 * A cluster's side of cross-cluster transactions while this member leads: which chain heights it
 * still needs, what each becomes in the cluster's log, and which votes the chain lacks. All durable
 * state is in the cluster's state machine, so each leader starts from scratch.
 */
import { emptyBytes, equalBytes } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { sealBytes } from "@pyralog/chain/crypto";
import type { HeightEvents } from "@pyralog/chain/modules";
import { createAddress } from "@pyralog/chain/types";
import {
  deliveryHeights,
  stage,
  type CrossClusterState,
  type PreparedPart,
} from "#cluster/machine";
import type { Gap, Recalled } from "./gap.ts";

/** Without events the cluster records its height this often, which bounds re-reading. */
const heightsPerMark = 100n;
/** A vote that is not in a block after this many heights is sent again. */
const heightsPerAnswer = 4n;
const answersPerMessage = 32;
/** The most transactions of skipped blocks that are listed for the operator; the log counts all. */
const missedMax = 1000;

export interface ParticipantOptions {
  /** The address of the cluster's operator. */
  readonly cluster: Uint8Array;
  readonly state: () => Pick<
    CrossClusterState,
    "height" | "waiting" | "isBehind" | "maySkip" | "inDoubt"
  >;
  readonly initialHeight: bigint;
  /** Returns undefined if decryption fails. */
  readonly open: (part: SealedPart) => OpenedPart | undefined;
  readonly limits: Pick<etcd.ChainHeight, "deadlineHeightsMax" | "accountKeysMax">;
}

export type SubmittedPart = HeightEvents["submitted"][number];
export type SealedPart = Pick<SubmittedPart, "sender" | "sealed" | "shielded">;
export type OpenedPart = Pick<etcd.ChainPart, "txn" | "replyKey" | "payment">;

export type ParticipantInput =
  /** The newest height that is final. */
  | { readonly kind: "height"; readonly height: bigint }
  | { readonly kind: "read"; readonly heights: HeightsRead }
  /** `recalled` is undefined where the state could not be queried. */
  | { readonly kind: "recalled"; readonly gap: Gap; readonly recalled: Recalled | undefined }
  /** The shards may have voted on a part. */
  | { readonly kind: "voted" }
  /** The proposed entry has been applied, or never will be. */
  | { readonly kind: "proposed" };

/** The heights from the requested one on, or from `base` if that is later. */
export interface HeightsRead {
  /** The lowest height whose block is still stored. */
  readonly base: bigint;
  readonly through: bigint;
  /** The heights that have events. */
  readonly events: readonly HeightEvents[];
  /** The chain's parameter `reads_bytes_max`, where a height brings parts. */
  readonly sealedReadsBytesMax?: number;
}

interface OwnEvents extends HeightEvents, Pick<Recalled, "forgotten" | "missed"> {}

export type ParticipantEffect =
  | { readonly kind: "read"; readonly from: bigint }
  | { readonly kind: "propose"; readonly chainHeight: etcd.ChainHeight }
  /** Votes to send to the chain in one message. */
  | { readonly kind: "answer"; readonly parts: readonly PreparedPart[] }
  /** Asks the chain's state about heights that have no blocks here. */
  | { readonly kind: "recall"; readonly gap: Gap }
  /** Reports that the cluster has skipped these heights. */
  | {
      readonly kind: "skipped";
      readonly from: bigint;
      readonly to: bigint;
      readonly missed: number;
      readonly isComplete: boolean;
    }
  /** Heights that the cluster needs are pruned here, so it stops until its operator acts. */
  | { readonly kind: "missing"; readonly from: bigint; readonly to: bigint };

export class Participant {
  readonly #options: ParticipantOptions;
  #tip = 0n;
  #next: bigint;
  #isReading = false;
  #isProposing = false;
  /** Set while needed heights are missing; each new height triggers another attempt. */
  #missing: bigint | undefined;
  #isStuck = false;
  /** Events not yet in the cluster's log. The chain bounds how many transactions can wait. */
  #events: readonly OwnEvents[] = [];
  #answerLimits: etcd.ChainHeight["answerLimits"];
  /** Unreadable parts that this leader cannot decrypt either. */
  readonly #undecryptable = new Set<bigint>();
  /** Transactions that this cluster takes part in and that have no outcome yet. */
  readonly #open: Set<bigint>;
  /** This cluster's votes that the chain has recorded, at heights ahead of the log. */
  readonly #answers = new Map<bigint, boolean>();
  /** The height at which each vote was last sent. */
  readonly #given = new Map<bigint, bigint>();

  constructor(options: ParticipantOptions) {
    this.#options = options;
    const state = options.state();
    this.#next = (state.height ?? 0n) + 1n;
    this.#open = new Set(state.waiting().map(({ part }) => part.id));
  }

  step(input: ParticipantInput): readonly ParticipantEffect[] {
    return [...this.#take(input), ...this.#read(), ...this.#propose(), ...this.#answer()];
  }

  #take(input: ParticipantInput): readonly ParticipantEffect[] {
    switch (input.kind) {
      case "height":
        if (input.height > this.#tip) this.#tip = input.height;
        this.#isStuck = false;
        return [];
      case "voted":
        return [];
      case "proposed": {
        this.#isProposing = false;
        const { height = 0n } = this.#options.state();
        this.#events = this.#events.filter((one) => one.height > height);
        return [];
      }
      case "read":
        this.#isReading = false;
        return this.#add(input.heights);
      case "recalled":
        this.#isReading = false;
        if (input.recalled !== undefined) return this.#skip(input.gap.through, input.recalled);
        this.#isStuck = true;
        return [];
    }
  }

  #add({ base, through, events, sealedReadsBytesMax }: HeightsRead): readonly ParticipantEffect[] {
    if (sealedReadsBytesMax !== undefined) {
      this.#answerLimits = { readsBytesMax: Math.max(0, sealedReadsBytesMax - sealBytes) };
    }
    const { height, isBehind } = this.#options.state();
    const isNew = height === undefined && !isBehind;
    if (base > this.#next && !isNew) return this.#miss(base - 1n);
    for (const one of events) {
      const own = this.#ownOf(one);
      if (own !== undefined) this.#events = [...this.#events, own];
    }
    if (through >= this.#next) this.#next = through + 1n;
    return [];
  }

  /**
   * The heights before an exported genesis never had blocks here. They are crossed without the
   * operator if the state shows that the cluster has missed nothing in them.
   */
  #miss(through: bigint): readonly ParticipantEffect[] {
    const { state, initialHeight } = this.#options;
    const isUntried = through + 1n === initialHeight && this.#missing !== this.#next;
    if (!isUntried && !state().maySkip) return this.#wait(through);
    this.#isReading = true;
    return [{ kind: "recall", gap: { after: this.#next - 1n, through, ids: [...this.#open] } }];
  }

  #wait(to: bigint): readonly ParticipantEffect[] {
    this.#isStuck = true;
    if (this.#missing === this.#next) return [];
    this.#missing = this.#next;
    return [{ kind: "missing", from: this.#next, to }];
  }

  /** Treats everything recalled from the state as events of the last missing height. */
  #skip(height: bigint, recalled: Recalled): readonly ParticipantEffect[] {
    const { outcomes: decided, forgotten, isComplete } = recalled;
    const isLossless = isComplete && recalled.missed.length === 0;
    if (!isLossless && !this.#options.state().maySkip) return this.#wait(height);
    const missed = recalled.missed.slice(0, missedMax);
    for (const { id } of decided) this.#open.delete(id);
    for (const { id } of missed) this.#open.add(id);
    const events = { height, submitted: [], answered: [], decided, forgotten, missed };
    this.#events = [...this.#events, events];
    const from = this.#next;
    this.#next = height + 1n;
    return [{ kind: "skipped", from, to: height, missed: recalled.missed.length, isComplete }];
  }

  /** The events that concern this cluster; undefined if there are none. */
  #ownOf({ height, submitted, answered, decided }: HeightEvents): OwnEvents | undefined {
    const isOwn = ({ cluster }: { readonly cluster: Uint8Array }): boolean =>
      equalBytes(cluster, this.#options.cluster);
    const own = { height, submitted: submitted.filter(isOwn), answered: answered.filter(isOwn) };
    for (const { id } of own.submitted) this.#open.add(id);
    for (const { id, isYes } of own.answered) this.#answers.set(id, isYes);
    // The cluster voted for these transactions, but their parts are in skipped blocks.
    const missed = decided
      .filter(({ id, isCommitted }) => isCommitted && this.#answers.has(id) && !this.#open.has(id))
      .map(({ id }) => ({ id, account: emptyBytes }));
    const ended = decided.filter(({ id }) => this.#open.delete(id));
    const count = own.submitted.length + own.answered.length + ended.length + missed.length;
    return count === 0 ? undefined : { ...own, decided: ended, forgotten: [], missed };
  }

  #read(): readonly ParticipantEffect[] {
    if (this.#isReading || this.#isStuck || this.#next > this.#tip) return [];
    this.#isReading = true;
    return [{ kind: "read", from: this.#next }];
  }

  #propose(): readonly ParticipantEffect[] {
    const [first] = this.#events;
    if (this.#isProposing) return [];
    const entry =
      this.#decrypted() ?? (first === undefined ? this.#mark() : this.#entryFrom(first));
    if (entry === undefined) return [];
    this.#isProposing = true;
    return [{ kind: "propose", chainHeight: { ...entry, cluster: this.#options.cluster } }];
  }

  /** The first part that an earlier leader could not decrypt and this one can. */
  #decrypted(): etcd.ChainHeight | undefined {
    for (const { prepared, reason } of this.#options.state().inDoubt()) {
      const { id, account, sealed } = prepared.part;
      if (reason !== "unreadable" || this.#undecryptable.has(id)) continue;
      const opened = this.#options.open({ sender: createAddress(account), sealed });
      if (opened === undefined) this.#undecryptable.add(id);
      else {
        const decrypted = [{ ...etcd.chainPartWire.empty(), id, txn: opened.txn }];
        return { ...etcd.chainHeightWire.empty(), decrypted };
      }
    }
    return undefined;
  }

  /** An entry that only records the cluster's progress, if one is due. */
  #mark(): etcd.ChainHeight | undefined {
    const { height, isBehind } = this.#options.state();
    const seen = this.#next - 1n;
    const isCurrent = this.#isCaughtUp;
    const isAwaited = isCurrent && (height === undefined || isBehind);
    const isFar = height !== undefined && seen - height >= heightsPerMark;
    if (!(isAwaited || isFar) || seen === 0n) return undefined;
    return { ...etcd.chainHeightWire.empty(), height: seen, isCurrent };
  }

  /**
   * Returns undefined while an unread later height might hold a vote of this cluster: a vote sent
   * before a restore from backup still counts, and must not be cast again.
   */
  #entryFrom(events: OwnEvents): etcd.ChainHeight | undefined {
    const seen = this.#next - 1n;
    const isKnown = events.submitted.every(({ deadline }) => deadline <= seen);
    if (!isKnown && !this.#isCaughtUp) return undefined;
    return {
      ...etcd.chainHeightWire.empty(),
      ...this.#options.limits,
      answerLimits: this.#answerLimits,
      height: events.height,
      parts: events.submitted.map((part) => this.#partFrom(part)),
      outcomes: events.decided,
      answers: events.answered.map(({ id, isYes }) => ({ id, isYes })),
      forgotten: events.forgotten.map((id) => ({ id })),
      missed: events.missed.map((part) => ({ ...etcd.chainPartWire.empty(), ...part })),
    };
  }

  #partFrom(part: SubmittedPart): etcd.ChainPart {
    const { id, sender, deadline, sealed } = part;
    const answer = this.#answers.get(id);
    const { open, yes, no } = etcd.boundAnswer;
    const bound = answer === undefined ? open : answer ? yes : no;
    const common = { ...etcd.chainPartWire.empty(), id, account: sender, deadline, bound };
    const opened = this.#options.open(part);
    if (opened === undefined) return { ...common, refusal: "unreadable", sealed };
    return { ...common, ...opened };
  }

  get #isCaughtUp(): boolean {
    return this.#tip > 0n && this.#next > this.#tip;
  }

  /** Votes only once the whole chain is applied, since it may already contain a vote. */
  #answer(): readonly ParticipantEffect[] {
    if (!this.#isCaughtUp || this.#events.length > 0 || this.#isProposing) return [];
    this.#answers.clear();
    const waiting = this.#options.state().waiting();
    const lacking = waiting.filter((one) => !one.isAnswered && one.stage !== stage.voting);
    const ids = new Set(lacking.map(({ part }) => part.id));
    for (const id of this.#given.keys()) if (!ids.has(id)) this.#given.delete(id);
    const parts = lacking.filter(({ part, isYes }) => {
      // A vote that misses the deadline still reveals its values, and is not paid for them.
      const isSale = isYes && part.payment !== undefined && part.replyKey.length > 0;
      if (isSale && part.deadline - this.#tip < deliveryHeights.late) return false;
      const given = this.#given.get(part.id);
      return given === undefined || this.#tip - given >= heightsPerAnswer;
    });
    for (const { part } of parts) this.#given.set(part.id, this.#tip);
    const messages = Math.ceil(parts.length / answersPerMessage);
    return Array.from({ length: messages }, (_, index) => ({
      kind: "answer",
      parts: parts.slice(index * answersPerMessage, (index + 1) * answersPerMessage),
    }));
  }
}

/** Sends a member's Raft messages, and dispatches what it receives. */
import type { Log, PeerId } from "#ports";
import { messageType, type Message } from "#cluster/raft";
import { asClusterError } from "./as-cluster-error.ts";
import type { Group } from "./group.ts";
import type { LeaderDuties } from "./leader-duties.ts";
import type { Links } from "./links.ts";
import type { MemberLevels } from "./member-levels.ts";
import type { PartitionCoordinator } from "./partition-coordinator.ts";
import { peerMessageWire, type PeerAnswer, type Question } from "./peer-messages.ts";
import type { PeerRequests } from "./peer-requests.ts";
import type { SavedState } from "./saved-state.ts";
import type { Standing } from "./membership/standing.ts";
import type { StateExchange } from "./state-exchange.ts";
import type { ReadAhead } from "./upkeep/read-ahead.ts";

/** The first partition's group. Its log also orders the entries of all groups. */
export const firstGroup = 0;

interface Parts {
  readonly state: SavedState;
  readonly links: Links;
  readonly standing: Standing;
  readonly levels: MemberLevels;
  readonly exchange: StateExchange;
  readonly questions: PeerRequests;
  readonly duties: LeaderDuties;
  readonly readAhead: ReadAhead;
  readonly partitions: PartitionCoordinator;
  readonly groupOf: (number: number) => Group | undefined;
  readonly knows: (node: PeerId) => boolean;
  readonly log: Log;
}

export class PeerTraffic {
  readonly #parts: Parts;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  send(group: number, messages: readonly Message[]): void {
    if (messages.length === 0) return;
    const small = messages.filter((message) => !isSnapshot(message));
    this.#parts.links.sendRaft(group, small);
    for (const message of messages.filter(isSnapshot)) void this.#sendSnapshot(group, message);
  }

  received(peer: PeerId, bytes: Uint8Array): void {
    const { state, links, standing, levels, questions, knows } = this.#parts;
    if (standing.isStranger(peer)) return standing.hearStranger(peer, bytes);
    const whole = peerMessageWire.decode(bytes);
    if (!standing.hears(peer, whole)) return;
    const { group, raft, question, answer } = whole;
    levels.heard(peer, whole);
    // A joining member has no member list yet.
    const isJoining = state.members.size === 0;
    for (const message of raft) {
      if (isJoining) links.heard(message.from, peer);
      if (isJoining || state.members.nodeOf(message.from) === peer) {
        this.#hear(message, { group, peer });
      }
    }
    if (answer !== undefined) questions.answered(answer);
    // A removed member stays connected for a while.
    if (question === undefined || !(isJoining || knows(peer))) return;
    const reply = (fields: Omit<PeerAnswer, "number">): boolean =>
      links.sendTo(peer, { answer: { number: question.number, ...fields } });
    void this.#answer(question, peer).then(
      (value) => reply({ value, error: "" }),
      (error: unknown) => reply({ value: 0n, error: asClusterError(error).code }),
    );
  }

  async #sendSnapshot(group: number, message: Message): Promise<void> {
    const { exchange, links, groupOf, log } = this.#parts;
    const { to } = message;
    const report = (isDelivered: boolean): void => groupOf(group)?.reportSnapshot(to, isDelivered);
    try {
      // One state covers all groups, so it is sent only with the first group's snapshot.
      const snapshot = group === firstGroup ? await exchange.send(to) : message.snapshot;
      report(links.send(to, { group, raft: [{ ...message, snapshot }] }));
    } catch (error) {
      log.write("warn", "a member did not take the state", { to, err: error });
      report(false);
    }
  }

  /** Accepts a Raft message only from a member, and only under that member's own id. */
  #hear(message: Message, from: { readonly group: number; readonly peer: PeerId }): void {
    const tellsOfState = from.group === firstGroup && isSnapshot(message);
    if (tellsOfState && !this.#parts.exchange.isHere(message, from.peer)) return;
    this.#parts.groupOf(from.group)?.receive(message);
  }

  async #answer({ piece, state, readAhead, ...asked }: Question, from: PeerId): Promise<bigint> {
    const { exchange, partitions, duties } = this.#parts;
    const { moveLeader } = asked;
    if (piece !== undefined) await exchange.take(piece, from);
    else if (state !== undefined) exchange.give(from, state.after);
    else if (readAhead !== undefined) await this.#parts.readAhead.answer(readAhead.keys);
    else if (moveLeader !== undefined) await partitions.handOver(moveLeader);
    else return duties.answer(asked);
    return 0n;
  }
}

function isSnapshot({ type }: Message): boolean {
  return type === messageType.snapshot;
}

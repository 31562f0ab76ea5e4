/**
 * Applies a peer's batch. Each transaction becomes one local revision, and so do all chunks of a
 * repair together. What changes is logged again, for peers that have no link to the sender.
 */
import { emptyBytes, equalBytes, type Work } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import {
  absent,
  afterWrite,
  covers,
  dominates,
  isSameEntries,
  isSameRevisions,
  isTombstone,
  join,
  merge,
  valueOf,
  winnerOf,
  type Entry,
  type KeyState,
  type VersionVector,
} from "#cluster/crdt";
import { ClusterError, keysPerStep } from "#cluster/mvcc";
import type { Cause } from "./change-log.ts";
import { checkBatch, type Part, type Received } from "./check-batch.ts";
import type { Batch, Merge } from "./commands.ts";
import { commit, nextStamp, observe, show, type Context } from "./context.ts";
import { hasStates, isActiveActive, mirrorSourceOf, type Link, type Replica } from "./replica.ts";

interface Incoming {
  readonly replica: Replica;
  readonly link: Link;
  readonly command: Merge;
}

/** @yields between batches of keys */
export function* mergeBatch(context: Context, incoming: Incoming): Work<ClusterError | undefined> {
  const { replica, link, command } = incoming;
  if (!isNext(incoming)) return new ClusterError("REPLICA_SESSION_OLD");
  const { batch, session, number, peerActor, hasRevisions } = command;
  const checked = yield* checkBatch(context, { replica, batch });
  if (checked.kind === "refused") {
    // A later transaction may free the space, so switch to a repair of the current state.
    if (checked.error.code === "REPLICA_QUOTA") link.cursor = 0;
    return checked.error;
  }
  if (link.cursorActor !== peerActor || link.hasRevisions !== hasRevisions) link.cursor = 0;
  Object.assign(link, { session, batch: number, cursorActor: peerActor, hasRevisions });
  const merger = new Merger(context, incoming);
  for (const transaction of checked.value.transactions) yield* merger.transaction(transaction);
  yield* merger.chunks(checked.value.chunks);
  yield* merger.end(batch);
  return undefined;
}

/** Batches apply only in order, and only to the state that the session was opened with. */
function isNext({ replica, link, command }: Incoming): boolean {
  const { session, number, ownActor, epoch, batch } = command;
  const isInOrder = number === 1 || (session === link.session && number === link.batch + 1);
  const isAllowed =
    !replica.isFenced || (link === mirrorSourceOf(replica) && batch.transactions.length === 0);
  const isCurrent = ownActor === replica.actor && epoch === replica.placement.epoch;
  return isInOrder && isAllowed && isCurrent && hasStates(replica);
}

interface Origin {
  /** What the sender has seen besides a state's own context. */
  readonly seen: VersionVector;
  readonly cause: Cause;
}

class Merger {
  readonly #context: Context;
  readonly #replica: Replica;
  readonly #link: Link;
  readonly #command: Merge;
  /** Keys on which a deletion has won against a value. */
  readonly #overruled = new Set<string>();
  #count = 0;

  constructor(context: Context, { replica, link, command }: Incoming) {
    this.#context = context;
    this.#replica = replica;
    this.#link = link;
    this.#command = command;
  }

  *transaction(part: Part): Work<void> {
    if (part.counter > 0 && covers(this.#replica.seen, part)) return;
    const origin = { seen: [], cause: this.#causeOf(part) };
    for (const received of part.states.values()) {
      if (++this.#count % keysPerStep === 0) yield;
      this.#merge(received, origin);
    }
    observe(this.#replica, part);
    commit(this.#context);
  }

  *chunks(parts: readonly Part[]): Work<void> {
    const { seen } = this.#command.batch;
    const { isFenced } = this.#replica;
    for (const part of parts) {
      const origin = { seen, cause: this.#causeOf(part) };
      const take = (received: Received): void =>
        isFenced ? this.#replace(received, origin) : this.#merge(received, origin);
      // A key that the sender lacks although it has seen its writes was deleted there.
      for (const keys of this.#context.log.keysIn(part.range)) {
        if (seen.length === 0 && !isFenced) break;
        for (const key of keys.filter((one) => !part.states.has(one))) {
          take({ key, state: absent, encoded: undefined });
        }
        yield;
      }
      for (const received of part.states.values()) {
        if (++this.#count % keysPerStep === 0) yield;
        take(received);
      }
      observe(this.#replica, part);
    }
    commit(this.#context);
  }

  *end({ seen, isComplete, cursor, repaired, revision }: Batch): Work<void> {
    const [replica, link] = [this.#replica, this.#link];
    yield* this.#confirmDeletions();
    if (repaired !== undefined) {
      if (replica.isFenced) yield* this.#endFence();
      const isExtended = !dominates(replica.seen, seen);
      replica.generation = Math.max(replica.generation, repaired.generation) + Number(isExtended);
      link.verified = repaired.verified;
    }
    if (isComplete) replica.seen = join(replica.seen, seen);
    if (cursor > 0) link.cursor = cursor;
    link.revision = Math.max(link.revision, revision);
  }

  #causeOf({ actor, counter, time }: Part): Cause {
    return { actor, counter, time, source: this.#command.peerActor };
  }

  #merge(received: Received, origin: Origin): void {
    const { key } = received;
    const { seen } = this.#replica;
    const before = this.#context.log.stateOf(key) ?? absent;
    const state = merge({ state: before, seen }, { state: received.state, seen: origin.seen });
    const isCollected = before === absent && isTombstone(state);
    const isSame =
      isSameEntries(before.entries, state.entries) &&
      isSameRevisions(before.entries, state.entries);
    if ((isCollected || isSame) && dominates(join(before.context, seen), state.context)) return;
    const encoded = state === received.state ? received.encoded : undefined;
    this.#context.log.write(this.#replica, { key, state, cause: origin.cause, encoded });
    this.#show(key, { before, state });
    if (state.entries.length > 1) this.#concurrent(key, state);
  }

  /** A fenced copy adopts the sender's state, and reports its own lost writes as conflicts. */
  #replace({ key, state }: Received, { seen, cause }: Origin): void {
    const { log, conflicts } = this.#context;
    const replica = this.#replica;
    const before = log.stateOf(key) ?? absent;
    for (const entry of before.entries) {
      if (covers(seen, entry) || covers(state.context, entry)) continue;
      const [cluster, winner] = [this.#nameOf(entry), replica.placement.home.name];
      conflicts.add(replica, { key, kind: "unreplicated", entry, cluster, winner });
    }
    if (state === absent) log.erase(replica, key);
    else log.write(replica, { key, state, cause });
    this.#show(key, { before, state });
  }

  #show(key: string, { before, state }: { before: KeyState; state: KeyState }): void {
    const replica = this.#replica;
    if (isSameEntries(visibleOf(replica, before), visibleOf(replica, state))) return;
    const version = winnerOf(state)?.revisions?.version;
    show(this.#context, { replica, key, value: valueOf(replica.type, state), version });
    // A restored home gets its own writes back, at other revisions than the recorded ones.
    if (replica.isServing) [replica.hasRevisions, replica.recordingFrom] = [false, emptyBytes];
    if (replica.takeover !== undefined) replica.takeover.hasRevisions = false;
  }

  #concurrent(key: string, state: KeyState): void {
    const replica = this.#replica;
    const { lww, multiValue } = etcd.replicaType;
    const winner = winnerOf(state);
    if (winner === undefined || (replica.type !== lww && replica.type !== multiValue)) return;
    const losers = state.entries.filter(
      ({ value, isDeletion }) =>
        isDeletion !== winner.isDeletion || !equalBytes(value, winner.value),
    );
    if (losers.length === 0) return;
    if (winner.isDeletion) this.#overruled.add(key);
    if (!isActiveActive(replica)) return;
    const isLww = replica.type === lww;
    for (const entry of isLww ? losers : state.entries) {
      this.#context.conflicts.add(replica, {
        key,
        kind: isLww ? "lost" : "sibling",
        entry,
        cluster: this.#nameOf(entry),
        winner: isLww ? this.#nameOf(winner) : "",
      });
    }
  }

  /**
   * Writes the winning deletion again, now replacing the values that lost to it. Otherwise they
   * would stay visible on a cluster that has collected the tombstone.
   * @yields between batches of keys
   */
  *#confirmDeletions(): Work<void> {
    const [replica, { log }] = [this.#replica, this.#context];
    const dot = nextStamp(this.#context, replica);
    let isWritten = false;
    for (const key of this.#overruled) {
      if (++this.#count % keysPerStep === 0) yield;
      const before = log.stateOf(key) ?? absent;
      const winner = winnerOf(before);
      if (winner?.isDeletion !== true) continue;
      const stamp = { ...dot, time: winner.time };
      const state = afterWrite(before, { type: replica.type, stamp, value: undefined });
      log.write(replica, { key, state, cause: { ...dot, source: 0 } });
      isWritten = true;
    }
    if (isWritten) observe(replica, dot);
    log.endRevision();
  }

  /** Digests ignore tombstones, so those of the old lineage are still there. */
  *#endFence(): Work<void> {
    const [replica, { log }] = [this.#replica, this.#context];
    for (const key of log.tombstonesUntil(replica, log.position)) {
      if (++this.#count % keysPerStep === 0) yield;
      log.erase(replica, key);
    }
    log.endRevision();
    replica.isFenced = false;
  }

  #nameOf({ actor }: Entry): string {
    const { self, links, actor: own, formerActor } = this.#replica;
    if (actor === own || actor === formerActor) return self.name;
    return links.find((link) => link.cursorActor === actor || link.actor === actor)?.name ?? "";
  }
}

function visibleOf({ type }: Replica, state: KeyState): readonly Entry[] {
  if (type !== etcd.replicaType.lww || state.entries.length < 2) return state.entries;
  const winner = winnerOf(state);
  return state.entries.filter((entry) => entry === winner);
}

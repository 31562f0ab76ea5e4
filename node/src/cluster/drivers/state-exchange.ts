/**
 * Transfers full states between members: with a Raft snapshot, or on request by a member that lacks
 * entries which no log has any more. A received state is staged until it is complete.
 */
import { assert, emptyBytes } from "@pyralog/chain/base";
import { ClusterError } from "#cluster/mvcc";
import { memberIdOf } from "#cluster/machine";
import type { Clock, Log, PeerId, TableWrite, Timers } from "#ports";
import type { Message, Snapshot } from "#cluster/raft";
import type { GroupTable, Staged } from "#cluster/stores";
import type { Applier } from "./applier.ts";
import type { Checkpoints } from "./checkpoints.ts";
import { clusterLimits } from "./limits.ts";
import type { PartitionGroups } from "./partition-groups.ts";
import type { Piece } from "./peer-messages.ts";
import type { Asked } from "./peer-requests.ts";
import type { SavedState } from "./saved-state.ts";
import { sendState } from "./state-transfer.ts";

interface Parts {
  readonly table: GroupTable;
  readonly state: SavedState;
  readonly checkpoints: Checkpoints;
  readonly groups: PartitionGroups;
  readonly applier: Applier;
  readonly ask: (to: number, asked: Asked) => Promise<bigint>;
  readonly memberId: number;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly log: Log;
  readonly failed: (error: unknown) => void;
}

interface Incoming {
  readonly from: PeerId;
  readonly staged: Staged;
  /** The last entry that the complete state includes. Older releases do not send it. */
  index: number;
  /** Whether Raft has received the snapshot message and will install this state. */
  isTold: boolean;
  /** No other transfer may replace this one before this time. */
  keptMs: number;
}

const { tickMs } = clusterLimits;
/** Wait first: missing entries usually arrive through their group, which is far cheaper. */
const patienceMs = 2_000;
const pieceMsMax = 5_000;
const installMsMax = 10_000;
const startTicksMax = 30;

export class StateExchange {
  readonly #parts: Parts;
  #incoming: Incoming | undefined;
  /** Serializes staging and installing: an install deletes all other staged states. */
  #last: Promise<unknown> = Promise.resolve();
  readonly #sendingTo = new Set<number>();
  #waitingSinceMs: number | undefined;
  #asks = 0;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  /** Sends the state to a member that cannot catch up from the log. @throws ClusterError */
  async send(to: number): Promise<Snapshot> {
    const { state, timers, ask, checkpoints, clock } = this.#parts;
    if (this.#sendingTo.has(to)) throw new ClusterError("REQUESTS_TOO_MANY");
    this.#sendingTo.add(to);
    const [release, startMs] = [checkpoints.holdLog(), clock.monotonicMs()];
    try {
      // Wait for the new groups to start, or a new member would soon need another state.
      for (let ticks = 0; state.partitions.isStarting && ticks < startTicksMax; ticks++) {
        await new Promise<void>((resolve) => timers.after(tickMs, resolve));
      }
      const snapshot = await sendState({ state, send: (piece) => ask(to, { piece }) });
      this.#parts.log.write("info", "sent the whole state to a member", { to: to.toString(16) });
      return snapshot;
    } finally {
      this.#sendingTo.delete(to);
      // Installing the state and catching up take time in proportion to the transfer.
      timers.after(2 * (clock.monotonicMs() - startMs), release);
    }
  }

  /** Sends the state to a requesting member. @throws ClusterError if this one is not ahead. */
  give(to: PeerId, after: number): void {
    if (this.#parts.state.place.index <= after) throw new ClusterError("UNHEALTHY");
    this.send(memberIdOf(to)).catch((err: unknown) => {
      this.#parts.log.write("warn", "a member did not take the state", { to, err });
    });
  }

  take(piece: Piece, from: PeerId): Promise<void> {
    return this.#inTurn(() => this.#take(piece, from));
  }

  isHere({ snapshot }: Message, from: PeerId): boolean {
    const incoming = this.#incoming;
    if (incoming?.from !== from) return false;
    if (incoming.index > 0 && incoming.index !== snapshot?.metadata.index) return false;
    incoming.isTold = true;
    incoming.keptMs = this.#parts.clock.monotonicMs() + installMsMax;
    return true;
  }

  /** Installs the staged state that Raft's snapshot refers to. */
  install({ metadata }: Snapshot): Promise<void> {
    return this.#inTurn(async () => {
      const incoming = this.#incoming;
      assert(incoming !== undefined, "a state came before the message that tells of it");
      await this.#install(incoming);
      const { place } = this.#parts.state;
      assert(place.index === metadata.index, "the state is the one that was told of");
    });
  }

  /** Requests a state from each member in turn while missing entries fail to arrive. */
  tick(): void {
    const { clock, state, memberId, ask, applier, failed } = this.#parts;
    const now = clock.monotonicMs();
    if (!applier.isWaiting) this.#waitingSinceMs = undefined;
    else this.#waitingSinceMs ??= now;
    if (now - (this.#waitingSinceMs ?? now) < patienceMs) return;
    this.#waitingSinceMs = now;
    const incoming = this.#incoming;
    if (incoming !== undefined && incoming.index > state.place.index) {
      this.#inTurn(() => applier.replace(() => this.#install(incoming))).catch(failed);
      return;
    }
    if (now < (incoming?.keptMs ?? 0)) return;
    const others = state.members.list().filter(({ id }) => id !== BigInt(memberId));
    const asked = others[this.#asks++ % others.length];
    if (asked === undefined) return;
    // If this member is not ahead or does not answer, the next attempt asks another.
    ask(Number(asked.id), { state: { after: state.place.index } }).catch(() => undefined);
  }

  async #take(piece: Piece, from: PeerId): Promise<void> {
    const { clock, table, state, applier, log } = this.#parts;
    if (piece.isFirst) {
      const before = this.#incoming;
      const isKept = before !== undefined && before.keptMs > clock.monotonicMs();
      if (isKept && (before.isTold || before.from !== from)) throw new ClusterError("UNHEALTHY");
      const staged = await table.stage();
      this.#incoming = { from, staged, index: 0, isTold: false, keptMs: 0 };
      log.write("info", "receiving a state transfer", { from });
    }
    const incoming = this.#incoming;
    if (incoming?.from !== from) throw new ClusterError("UNHEALTHY");
    incoming.keptMs = clock.monotonicMs() + pieceMsMax;
    await incoming.staged.write(entriesOf(piece));
    incoming.index = piece.index;
    if (piece.index > 0) log.write("info", "received the whole state from a member", { from });
    if (piece.index <= state.place.index) return;
    await applier.replace(() => this.#install(incoming));
  }

  async #install({ staged }: Incoming): Promise<void> {
    const { checkpoints, state, groups } = this.#parts;
    await checkpoints.idle();
    await state.replace(staged);
    this.#incoming = undefined;
    groups.restart();
  }

  #inTurn(work: () => Promise<void>): Promise<void> {
    const done = this.#last.then(work);
    this.#last = done.catch(() => undefined);
    return done;
  }
}

function entriesOf({ keys, values }: Piece): readonly TableWrite[] {
  return keys.map((key, index) => ({ key, value: values[index] ?? emptyBytes }));
}

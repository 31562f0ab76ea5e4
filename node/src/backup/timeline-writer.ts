/**
 * Extends one timeline during one term of a leader. It never overwrites another writer's file, so
 * a deposed leader that is still shipping only adds a branch which no restore follows.
 */
import { hexFromBytes, type Work } from "@pyralog/chain/base";
import { aboutWire, backup, type BackupSource } from "#cluster/drivers";
import type { BackupConfig } from "#config";
import type { Clock, Entropy, Timers } from "#ports";
import type { Transform } from "./age.ts";
import { Digest, joined, sliced, withHash } from "./chunks.ts";
import * as format from "./format.ts";
import { headPath, isPostdated } from "./heads.ts";
import { nowMsOf, type Journal } from "./journal.ts";
import type { backupLimits } from "./limits.ts";
import { prune, snapshotsKept } from "./prune.ts";
import type { BackupStore, Chunks } from "./store.ts";

/** A member's keys and settings. */
export interface HomeFiles {
  /** Changes when a file does. */
  version(): string;
  archive(): Chunks;
}

export interface WriterParts {
  readonly source: BackupSource;
  readonly journal: Journal;
  readonly store: BackupStore;
  readonly config: Omit<BackupConfig, "location" | "s3">;
  readonly limits: Readonly<Record<keyof typeof backupLimits, number>>;
  /** Both or neither: keys are never shipped in the clear. */
  readonly encryption?: { readonly encrypt: Transform; readonly home: HomeFiles } | undefined;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly entropy: Entropy;
  readonly failed: (error: unknown) => void;
  /** Asks for a round before its time. */
  readonly wake: () => void;
}

type Task = "hash" | "prune" | "snapshot";

/** After a jump of the clock, or a time without a leader, retention catches up at this speed. */
const steadySpeed = 2;

export class TimelineWriter {
  /** Why this timeline cannot be continued. */
  defect: string | undefined;
  readonly #parts: WriterParts;
  readonly #name: string;
  readonly #startMs: number;
  readonly #steadyStart: { readonly steadyMs: number; readonly monotonicMs: number };
  #head: format.Head;
  /** Uploaded, but not in the head until the segments reach it. */
  #snapshot: format.Snapshot | undefined;
  #check: format.Check | undefined;
  #hashedRevision = 0;
  readonly #running = new Set<Task>();
  readonly #dueMs: Record<Task, number> = { hash: 0, prune: 0, snapshot: 0 };
  #reading: AsyncGenerator<Uint8Array> | undefined;
  /** Large segments keep up with a busy cluster; small ones are cheap to try again. */
  #hasFailed = false;
  #isClosed = false;

  constructor(parts: WriterParts, head: format.Head) {
    this.#parts = parts;
    this.#head = head;
    this.#name = this.#randomName();
    this.#startMs = nowMsOf(parts.clock);
    this.#steadyStart = { steadyMs: head.steadyMs, monotonicMs: parts.clock.monotonicMs() };
  }

  get head(): format.Head {
    return this.#head;
  }

  /** Ships all applied changes, which must include every write acknowledged before `timeMs`. */
  async ship(timeMs: number): Promise<void> {
    const { journal } = this.#parts;
    const { index } = journal.position;
    // A failure to ship the keys must not hold up the records.
    await this.#shipHome().catch(this.#parts.failed);
    do {
      if (this.#isClosed || !journal.reaches(this.#head.position)) return;
      await this.#shipSegment({ index, timeMs }).catch((error: unknown) => {
        this.#hasFailed = true;
        throw error;
      });
    } while (this.#head.position.index < index);
    this.#hasFailed = false;
  }

  /** Starts the background work that is due. Call after a round that succeeded. */
  maintain(): void {
    const { config, limits, clock, source } = this.#parts;
    const { snapshots, bytesSinceSnapshot } = this.#head;
    const last = snapshots.at(-1);
    const isDue =
      last === undefined ||
      nowMsOf(clock) - last.timeMs >= config.snapshotIntervalMs ||
      bytesSinceSnapshot > Math.max(limits.snapshotAfterBytes, last.file.bytes);
    if (isDue && this.#snapshot === undefined) this.#run("snapshot", () => this.#shipSnapshot());
    if (last === undefined) return;
    if (source.state.machine.revision !== this.#hashedRevision)
      this.#run("hash", () => this.#hash());
    this.#run("prune", () => this.#prune());
  }

  /** Resolves once the member's table is no longer read. Uploads may go on. */
  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#reading?.return(undefined);
  }

  async #shipSegment(goal: { readonly index: number; readonly timeMs: number }): Promise<void> {
    const { journal, store, limits, encryption } = this.#parts;
    const { timeline, segment: before, segmentId: previousId } = this.#head;
    const bytesMax = this.#hasFailed ? limits.segmentBytes : Infinity;
    const { pieces, position, ...last } = journal.after(this.#head.position, bytesMax);
    const timeMs = Math.max(last.timeMs, position.index < goal.index ? 0 : goal.timeMs);
    const check = ifReached(this.#check, position);
    const snapshot = ifReached(this.#snapshot, position);
    let head = { ...this.#head, position, timeMs };
    if (pieces.length > 0 || check !== undefined) {
      const isEncrypted = encryption !== undefined;
      const { revision } = position;
      const named = { number: before + 1, previousId, timeMs, revision, isEncrypted };
      const label = format.segmentLabel(timeline, named);
      const digest = new Digest();
      const start = format.encodeSegmentStart({ label, check });
      const content = await joined(digest.of(this.#encrypted([start, ...pieces])));
      const id = digest.hex.slice(0, format.idLength);
      await store.put(format.segmentPath(timeline, { ...named, id }), content);
      head = { ...head, segment: named.number, segmentId: id };
      head.bytesSinceSnapshot += content.length;
      if (check !== undefined) head.segmentHashed = named.number;
      if (this.#check === check) this.#check = undefined;
    }
    if (snapshot !== undefined) {
      head = { ...head, snapshots: [...head.snapshots, snapshot], bytesSinceSnapshot: 0 };
      head.timeMs = Math.max(timeMs, snapshot.timeMs);
      this.#snapshot = undefined;
    }
    await this.#publish(head, snapshot !== undefined);
  }

  /** A copy with each snapshot keeps the timeline restorable if the leader's own head is lost. */
  async #publish(head: format.Head, isCopied: boolean): Promise<void> {
    const { store, source, clock } = this.#parts;
    const start = this.#steadyStart;
    const allowedMs = start.steadyMs + steadySpeed * (clock.monotonicMs() - start.monotonicMs);
    const steadyMs = Math.max(head.steadyMs, Math.min(head.timeMs, Math.floor(allowedMs)));
    const snapshots = snapshotsKept(head, this.#cutoffMs({ ...head, steadyMs }));
    this.#head = { ...head, ...clusterFacts(source), snapshots, steadyMs };
    const content = format.encodeHead(this.#head);
    await store.put(headPath(head.timeline, this.#name), content);
    if (isCopied) await store.put(headPath(head.timeline, `${this.#name}-${head.timeMs}`), content);
  }

  #cutoffMs({ timeMs, steadyMs }: format.Head): number {
    return Math.min(timeMs, steadyMs) - this.#parts.config.retentionMs;
  }

  async #shipHome(): Promise<void> {
    const home = this.#parts.encryption?.home;
    const homeVersion = home?.version();
    if (home === undefined || homeVersion === undefined) return;
    if (homeVersion === this.#head.homeVersion) return;
    const file = await this.#upload("tar", home.archive());
    this.#head = { ...this.#head, home: file, homeVersion };
  }

  async #shipSnapshot(): Promise<number> {
    const { source, clock, wake } = this.#parts;
    const { state } = source;
    const { segment } = this.#head;
    const end = { index: 0, revision: 0, timeMs: 0 };
    const isClosed = (): boolean => this.#isClosed;
    const reading = backup(state);
    this.#reading = reading;
    async function* read(): AsyncGenerator<Uint8Array> {
      let count = 0;
      for await (const chunk of reading) {
        // The first piece is the format's name. The second comes from the table's fixed view.
        if (++count === 2) {
          const { place, machine } = state;
          Object.assign(end, { ...place, revision: machine.revision, timeMs: nowMsOf(clock) });
        }
        yield chunk;
      }
      if (isClosed()) throw new Error("the snapshot was abandoned");
    }
    try {
      const file = await this.#upload("db", withHash(read()));
      await this.#hash();
      this.#snapshot = { file, segment, ...end };
    } finally {
      await reading.return(undefined);
    }
    wake();
    return 0;
  }

  async #upload(extension: string, chunks: Chunks): Promise<format.StoredFile> {
    const { store, clock, encryption } = this.#parts;
    const stem = `${format.snapshotsFolder(this.#head.timeline)}/${nowMsOf(clock)}`;
    const name = `${stem}-${this.#randomName()}.${extension}${encryption ? ".age" : ""}`;
    const digest = new Digest();
    await store.put(name, digest.of(this.#encrypted(chunks)));
    return { name, sha256: digest.hex, bytes: digest.bytes };
  }

  #encrypted(chunks: Chunks | readonly Uint8Array[]): Chunks {
    const { encryption, timers } = this.#parts;
    const slices = sliced(chunks, () => timers.pause());
    return encryption?.encrypt(slices) ?? slices;
  }

  async #hash(): Promise<number> {
    const { source, clock, limits } = this.#parts;
    const { state } = source;
    const startMs = clock.monotonicMs();
    await this.#inSteps(state.machine.hashKv(0n), (result) => {
      // A concurrent compaction has removed the revision; the next attempt takes a later one.
      if (result.kind === "refused") return;
      const { hash, hashRevision: revision, compactRevision } = result.value;
      const { index } = state.place;
      this.#check = { index, revision, compactRevision: BigInt(compactRevision), hash };
      this.#hashedRevision = revision;
    });
    const pauseMs = (clock.monotonicMs() - startMs) * limits.hashPauseFactor;
    this.#dueMs.hash = clock.monotonicMs() + pauseMs;
    return pauseMs;
  }

  /** Runs each step, and `done`, between two entries. */
  async #inSteps<Value>(work: Work<Value>, done: (value: Value) => void): Promise<void> {
    const { timers, source } = this.#parts;
    for (; !this.#isClosed; await timers.pause()) {
      if (source.state.applying !== undefined) continue;
      const step = work.next();
      if (step.done === true) return done(step.value);
      if (step.value !== undefined) await step.value;
    }
  }

  async #prune(): Promise<number> {
    const { store, config, limits, wake } = this.#parts;
    const head = this.#head;
    const isRival = (path: string, other: format.Head): boolean =>
      !path.includes(`.${this.#name}`) && isPostdated(other, this.#startMs);
    this.defect = await prune(store, { head, isRival, cutoffMs: this.#cutoffMs(head) });
    if (this.defect !== undefined) wake();
    return Math.min(config.retentionMs / 10, limits.pruneEveryMsMax);
  }

  /** `work` resolves with the pause before its next run. */
  #run(task: Task, work: () => Promise<number>): void {
    const { clock, failed } = this.#parts;
    const startMs = clock.monotonicMs();
    if (this.#isClosed || this.#running.has(task) || startMs < this.#dueMs[task]) return;
    this.#running.add(task);
    void work()
      .catch((error: unknown) => {
        if (!this.#isClosed) failed(error);
        return clock.monotonicMs() - startMs;
      })
      .then((pauseMs) => {
        this.#dueMs[task] = clock.monotonicMs() + pauseMs;
        return this.#running.delete(task);
      });
  }

  #randomName(): string {
    return hexFromBytes(this.#parts.entropy.bytes(4));
  }
}

function ifReached<Item extends { readonly index: number }>(
  item: Item | undefined,
  { index }: format.Position,
): Item | undefined {
  return item !== undefined && item.index <= index ? item : undefined;
}

export function clusterFacts({
  state,
  standing,
}: BackupSource): Pick<format.Head, "about" | "idEpoch" | "keyHash"> {
  const { clusterId, restore } = state;
  return {
    about: { ...aboutWire.empty(), clusterId, restore, members: state.members.list() },
    keyHash: standing.stamp.keyHash,
    idEpoch: state.machine.ids.epoch,
  };
}

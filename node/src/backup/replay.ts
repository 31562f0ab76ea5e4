/** Rebuilds a cluster's state at a point: loads a snapshot, and applies the later entries to it. */
import { finish, type Work } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import { SavedState, unpackState } from "#cluster/drivers";
import { Members } from "#cluster/machine";
import { decodeLogEntry } from "#cluster/mvcc";
import { GroupTable } from "#cluster/stores";
import { CommandError } from "#config";
import type { Clock, Entropy, Log, Table, Timers } from "#ports";
import type { Link } from "./catalog.ts";
import { changesIn, type Change } from "./changes.ts";
import { commonRevisionOf, outcomesIn } from "./common-revision.ts";
import type { Check } from "./format.ts";
import type { Plan } from "./plan.ts";
import { badFile, readAhead, readSegment, useFile } from "./read-files.ts";
import type { Reader, ReadSegment } from "./read-files.ts";

export interface ReplayParts extends Reader {
  /** Must be empty. */
  readonly table: Table;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly entropy: Entropy;
}

export interface Replayed {
  /** Has the cluster's latest members and lineage, so that a restore of it fences those. */
  readonly state: SavedState;
  /** The hashes of the live cluster that the replayed records were found to have. */
  readonly compared: readonly Check[];
  /** The last revision whose writes it has. */
  readonly revision: number;
}

const noRequest = etcd.internalRaftRequestWire.empty();
const unsavedBytesMax = 4 * 1024 * 1024;
const cleanedPerStep = 1_000;

/** @throws CommandError that names the file, if one is missing or wrong */
export async function replay(plan: Plan, parts: ReplayParts): Promise<Replayed> {
  const { snapshot, links, latest } = plan;
  const { table, store, progress } = parts;
  const missing = links.find((link) => link.kind === "missing");
  if (missing !== undefined) {
    const error = badFile(store, { path: missing.path, problem: "is missing" });
    throw withRemedy(error, { ...plan, link: missing });
  }
  await useFile(parts, { file: snapshot.file, use: (content) => unpackState(content, table) });
  const loading = { what: "indexing the snapshot", done: 0, total: 0 };
  progress?.(loading);
  const log: Log = { write: () => progress?.(loading) };
  const state = await SavedState.open({
    ...parts,
    log,
    table: await GroupTable.open(table),
    founders: [],
  });
  const run = new Replay({ plan, parts, state });
  const { timeline } = plan.timeline.head;
  const read = (link: Link): Promise<ReadSegment> =>
    readSegment(parts, { timeline, link }).catch((error: unknown) => {
      throw withRemedy(error, { ...plan, link });
    });
  let done = 0;
  for await (const segment of readAhead(links, read)) {
    await run.apply(segment);
    progress?.({ what: "applying the changes", done: ++done, total: links.length });
    if (run.isAtTarget) break;
  }
  for (const link of [...links.slice(done), ...plan.laterLinks]) {
    if (!run.lacksOutcomes) break;
    if (link.kind === "missing") throw badFile(store, { path: link.path, problem: "is missing" });
    await run.apply(await read(link));
  }
  const revision = run.end();
  state.members = new Members(latest.about.members);
  state.clusterId = latest.about.clusterId;
  state.restore = latest.about.restore;
  return { state, compared: run.compared, revision };
}

/** Adds to the error of a damaged segment the last time that does not need it. */
function withRemedy(error: unknown, { links, snapshot, link }: Plan & { link: Link }): unknown {
  if (!(error instanceof CommandError) || error.facts["path"] === undefined) return error;
  const before = links[links.indexOf(link) - 1];
  // The next segment may begin in the millisecond in which this one ends.
  const timeMs = before?.kind === "present" ? before.segment.timeMs - 1 : 0;
  const flag = timeMs < snapshot.timeMs ? "" : `: --to-time ${new Date(timeMs).toISOString()}`;
  const message = `${error.message}; put back a copy, or restore a point before it${flag}`;
  return new CommandError({ code: error.code, message, facts: error.facts });
}

class Replay {
  readonly compared: Check[] = [];
  isAtTarget = false;
  readonly #plan: Plan;
  readonly #parts: ReplayParts;
  readonly #state: SavedState;
  #revisionBefore: number;
  /** Set if an entry whose revision was not recorded has passed a common revision. */
  #hasOvershot = false;

  constructor(all: {
    readonly plan: Plan;
    readonly parts: ReplayParts;
    readonly state: SavedState;
  }) {
    this.#plan = all.plan;
    this.#parts = all.parts;
    this.#state = all.state;
    this.#revisionBefore = all.state.machine.revision;
  }

  async apply(segment: ReadSegment): Promise<void> {
    const state = this.#state;
    if (!this.isAtTarget) this.#compare(segment);
    for (const change of changesIn(segment.changes)) {
      if (change.index <= state.place.index) continue;
      this.isAtTarget ||= this.#isAfterTarget(change);
      if (!this.isAtTarget) await this.#applyNext(change, segment);
      else if (this.lacksOutcomes) this.#applyOutcomes(change);
      else return;
    }
  }

  /** Whether a shard at its target has transactions that are prepared and not finished. */
  get lacksOutcomes(): boolean {
    const { prepared } = this.#state.machine.shards.commits;
    return this.#commonRevision !== undefined && prepared.size > 0;
  }

  get #commonRevision(): number | undefined {
    return commonRevisionOf(this.#state.machine, this.#plan.target);
  }

  #applyOutcomes(change: Change): void {
    const request = outcomesIn(change, this.#commonRevision ?? 0);
    if (request !== undefined)
      finish(this.#state.machine.applyBefore({ ...noRequest, ...request }));
  }

  async #applyNext(change: Change, segment: ReadSegment): Promise<void> {
    const state = this.#state;
    const { machine } = state;
    if (change.index !== state.place.index + 1) {
      throw this.#differs(segment, `it does not follow entry ${state.place.index}`);
    }
    for (const work = this.#applyChange(change); work.next().done !== true;) {
      if (machine.storage.isBacklogged) await state.relieve();
    }
    if (change.revision > 0 && change.revision !== machine.revision) {
      const revisions = `${machine.revision}, where the cluster had ${change.revision}`;
      throw this.#differs(segment, `entry ${change.index} gives revision ${revisions}`);
    }
    this.#hasOvershot = machine.revision > (this.#commonRevision ?? machine.revision);
    if (change.term > 0) this.#compare(segment);
    await this.#tidy();
  }

  /** Bounds memory as a member's checkpoints and reclaimer do. */
  async #tidy(): Promise<void> {
    const { machine } = this.#state;
    do {
      const isDue = machine.unsavedBytes >= unsavedBytesMax || machine.storage.isCrowded;
      if (isDue) await this.#state.save({ isWhole: false });
    } while (!machine.isClean && machine.clean(cleanedPerStep));
  }

  /** Returns the revision that was reached. @throws CommandError if it is not the target */
  end(): number {
    const { target } = this.#plan;
    const { machine } = this.#state;
    const { revision } = machine;
    if (target.kind !== "revision" || revision === target.revision) return revision;
    if (this.#commonRevision !== undefined && !this.#hasOvershot) {
      finish(machine.applyBefore({ ...noRequest, revisionFloor: target.revision }));
      return target.revision;
    }
    throw new CommandError({
      code: "POINT_UNAVAILABLE",
      message:
        `the cluster was never at revision ${target.revision}: one entry took it from ` +
        `${this.#revisionBefore} to ${revision}; restore one of these`,
    });
  }

  #isAfterTarget({ timeMs, index, revision }: Change): boolean {
    const { target, snapshot } = this.#plan;
    if (target.kind === "time") return timeMs > target.timeMs && index > snapshot.index;
    if (revision > (this.#commonRevision ?? revision)) return true;
    return target.kind === "revision" && this.#state.machine.revision >= target.revision;
  }

  /**
   * As `Applier` does, without members and partitions, which a restore replaces.
   * @yields within a long entry
   */
  *#applyChange({ index, term, data }: Change): Work<void> {
    const state = this.#state;
    const { machine } = state;
    const request = data.length === 0 ? noRequest : finish(decodeLogEntry(data));
    this.#revisionBefore = machine.revision;
    yield* term === 0 ? machine.applyBefore(request) : machine.applyInSteps({ index, request });
    if (term === 0) return;
    if (term > state.place.term) machine.across.leaderChanged();
    state.place = { index, term };
  }

  /** A hash reads all records, so only the first and the last are compared. */
  #compare(segment: ReadSegment): void {
    const { check, number } = segment;
    if (check?.index !== this.#state.place.index) return;
    if (this.compared.length > 0 && number !== this.#plan.timeline.head.segmentHashed) return;
    const found = finish(this.#state.machine.hashKv(BigInt(check.revision)));
    const isSame =
      found.kind === "ok" &&
      found.value.hash === check.hash &&
      BigInt(found.value.compactRevision) === check.compactRevision;
    if (!isSame) throw this.#differs(segment, `the hash of revision ${check.revision} differs`);
    this.compared.push(check);
  }

  #differs({ path }: ReadSegment, problem: string): CommandError {
    return badFile(this.#parts.store, {
      path,
      problem: `does not give the cluster's state: ${problem}`,
    });
  }
}

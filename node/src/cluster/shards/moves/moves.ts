/**
 * A shard's part in the move that its map names. The source keeps its copy until the map ends the
 * move, and the target's is invisible until its last batch. Once a shard has the cancelled move,
 * it can no longer release the range, or begin to serve it.
 */
import { emptyBytes, latin1FromBytes, ok, refused } from "@pyralog/chain/base";
import type { Result, Work } from "@pyralog/chain/base";
import { etcd } from "@pyralog/chain/codec";
import {
  ClusterError,
  isInside,
  keysPerStep,
  spanOf,
  storedRules,
  type KeyRange,
  type Versions,
} from "#cluster/mvcc";
import {
  describePrefix,
  isOverlapping,
  rangeFromSpan,
  rangeOfPrefix,
  spanFromRange,
  type RangeGap,
  type Shards,
} from "#cluster/replicas";
import type { BulkMarks } from "../bulk/bulk-marks.ts";
import type { SharedLeases } from "../leases/shared-leases.ts";
import type { ShardHost, ShardPart } from "../shard-part.ts";
import { moveLimits } from "./limits.ts";
import { measureRanges } from "./measure-ranges.ts";
import {
  isSameCursor,
  moveCommandWire,
  movesStateWire,
  transferWire,
  type Cursor,
  type MoveCommand,
  type MovedHistory,
  type MovesState,
  type Transfer,
  type VersionBatch,
} from "./messages.ts";
import { readVersions } from "./read-versions.ts";

type Refusal = ClusterError | undefined;

const stateName = "shards/moves";
const outdated = (): ClusterError => new ClusterError("REPLICA_MOVING");

interface Neighbours {
  readonly marks: BulkMarks;
  readonly leases: SharedLeases;
}

export class Moves implements ShardPart {
  readonly #host: ShardHost;
  readonly #neighbours: Neighbours;
  readonly #versions: Versions;
  readonly #shards: Shards;
  #state = movesStateWire.empty();

  constructor(host: ShardHost, neighbours: Neighbours) {
    this.#neighbours = neighbours;
    this.#host = host;
    this.#versions = host.keyspace.versions;
    this.#shards = host.replicas.routes.shards;
    // A cursor must find the same versions on every member, and each key's must arrive in order.
    this.#versions.holdsCleaning = () => this.transfer !== undefined;
    host.replicas.followMap = () => this.#follow();
  }

  get transfer(): Transfer | undefined {
    return this.#state.transfer;
  }

  /** Whether the leader must propose `purge`. */
  get isPurging(): boolean {
    return this.#state.purges.length > 0;
  }

  /** The ranges that are arriving or have yet to be purged, which another shard serves. */
  get copies(): readonly KeyRange[] {
    const { transfer, purges } = this.#state;
    const spans = transfer === undefined ? purges : [...purges, transfer.span];
    return spans.map(rangeFromSpan).filter((range) => !this.#shards.owns(range));
  }

  /** Whether the target is ready for the next batch. */
  get isReceiving(): boolean {
    const { transfer, purges } = this.#state;
    if (transfer?.isSource !== false || !this.#isOpen || this.#shards.isHandedOver) return false;
    const range = rangeFromSpan(transfer.span);
    return !purges.some((span) => isOverlapping(rangeFromSpan(span), range));
  }

  /** Whether only the copy may write the key here. */
  isArriving(key: string): boolean {
    const { transfer } = this;
    if (transfer === undefined || transfer.isSource || transfer.isServed) return false;
    return isInside(rangeFromSpan(transfer.span), key);
  }

  /** On the target. */
  get progress(): etcd.MoveProgress | undefined {
    const { transfer } = this;
    if (transfer?.isSource !== false) return undefined;
    const copied = transfer.bytes === 0 ? 0 : this.#versions.count(rangeFromSpan(transfer.span));
    return { keys: transfer.keys, copiedKeys: copied, copiedBytes: transfer.bytes };
  }

  loaded(): void {
    this.#state = movesStateWire.decode(this.#host.store.get(stateName) ?? emptyBytes);
  }

  /** `written` counts the writes of each key during a sample. */
  measure(written: ReadonlyMap<string, number>): Work<readonly etcd.RangeLoad[]> {
    const { replicas, logs } = this.#host;
    const { routes } = replicas;
    return measureRanges({ versions: this.#versions, routes, written, logs: logs.prefixes });
  }

  /**
   * On the source. Entries may be applied between steps, while the move lasts.
   * @yields between batches of keys
   */
  *read({ number, from }: { number: number; from: Cursor }): Work<VersionBatch | undefined> {
    const { transfer } = this;
    if (transfer?.number !== number || !transfer.isSource || !this.#isOpen) return undefined;
    const range = rangeFromSpan(transfer.span);
    const [isReleased, history] = [this.#shards.isHandedOver, this.#historyOf(range)];
    const stableRevision = this.#stableIn(range);
    const read = yield* readVersions(this.#versions, { ...transfer, range, from, stableRevision });
    const keys = this.#versions.count(range);
    const logs = this.#host.logs.read(range, from.logs);
    const isCaughtUp = read.isCaughtUp && logs.isCaughtUp;
    const isLast = isReleased && isCaughtUp;
    const leases = this.#neighbours.leases.recordsFor(range, read.versions);
    const bulkMarks = isLast ? this.#neighbours.marks.encode() : emptyBytes;
    const copied = { versions: read.versions, logs: logs.pieces, leases, bulkMarks };
    const next = { ...read.next, logs: logs.next };
    return { ...copied, from, next, history, keys, isCaughtUp, isLast };
  }

  /** @yields between batches of versions */
  *apply(body: Uint8Array): Work<Result<Uint8Array, ClusterError>> {
    const error = yield* this.#apply(moveCommandWire.decode(body, storedRules));
    return error === undefined ? ok(emptyBytes) : refused(error);
  }

  *#apply(command: MoveCommand): Work<Refusal> {
    if (command.purge) {
      yield* this.#purge(() => true, moveLimits.batchVersions);
      return undefined;
    }
    const { transfer } = this;
    const { number, copy } = command;
    if (number !== this.#shards.state.map.move?.number) return outdated();
    if (transfer === undefined) return command.arrived ? this.#handOver() : outdated();
    if (command.takeOver) return this.#takeOver(transfer);
    if (copy !== undefined) return yield* this.#copy(transfer, copy);
    return transfer.isSource ? this.#applyAtSource(transfer, command) : outdated();
  }

  #applyAtSource(transfer: Transfer, command: MoveCommand): Refusal {
    if (command.resume) {
      this.#host.replicas.changeShard({ isPaused: false });
      return undefined;
    }
    if (!this.#isOpen) return outdated();
    const lock = this.#host.lockOf(rangeFromSpan(transfer.span));
    if (this.#shards.isHandedOver) return undefined;
    if (command.release && lock === undefined) return this.#handOver();
    if (command.pause) this.#host.replicas.changeShard({ isPaused: true });
    return command.release ? lock : undefined;
  }

  /** Whether the move has neither failed here nor been cancelled. */
  get #isOpen(): boolean {
    const { map, failure } = this.#shards.state;
    return map.move?.failure === "" && failure === "";
  }

  /** No write to the range will get this revision or a lower one. */
  #stableIn(range: KeyRange): number {
    return Math.min(this.#versions.revision, this.#host.reservations.lowestIn(range) - 1);
  }

  #historyOf(range: KeyRange): MovedHistory {
    const { revision, compactRevision } = this.#versions;
    const { ownUntil, ownBorders, floors } = this.#shards.state;
    const gaps = [
      ...this.#versions.gaps.map((gap) => ({ ...gap, ...range })),
      ...this.#shards.gapsIn(range),
    ];
    return {
      gaps: gaps.map((gap) => ({
        ...gap,
        from: gap.from > range.from ? gap.from : range.from,
        to: gap.to < range.to ? gap.to : range.to,
      })),
      revision,
      compactRevision: Math.max(0, compactRevision),
      ownUntil,
      ownBorders: ownBorders.filter((key) => range.from <= key && key <= range.to),
      floors: floors.filter(({ prefix }) =>
        isOverlapping(rangeOfPrefix(latin1FromBytes(prefix)), range),
      ),
    };
  }

  *#copy(transfer: Transfer, batch: VersionBatch): Work<Refusal> {
    if (!this.isReceiving || !isSameCursor(transfer.cursor, batch.from)) return outdated();
    const { versions, leases } = this.#host.keyspace;
    const { history, keys, next: cursor } = batch;
    if (history.revision > versions.revision) versions.skipTo(history.revision);
    let { bytes } = transfer;
    for (const [index, { sub, record }] of batch.versions.entries()) {
      const { key, value, lease, ...fields } = etcd.keyValueWire.decode(record);
      const name = latin1FromBytes(key);
      versions.insert(name, {
        main: Number(fields.modRevision),
        sub,
        key: spanOf(key),
        createRevision: Number(fields.createRevision),
        version: Number(fields.version),
        value: spanOf(value),
        lease,
      });
      // A lease that is not here has ended, and a later version deletes the key.
      leases.attach(name, leases.get(lease) === undefined ? 0n : lease);
      bytes += record.length;
      if (index % keysPerStep === 0) yield;
    }
    this.#host.endRevision();
    this.#host.logs.receive(batch.logs, transfer.number);
    if (batch.isLast) this.#neighbours.marks.merge(batch.bulkMarks);
    const copied = { ...transfer, cursor, history, keys, bytes };
    this.#save({ transfer: copied });
    return batch.isLast ? this.#serve(copied, { isWhole: true }) : undefined;
  }

  #serve(transfer: Transfer, copy: { readonly isWhole: boolean }): undefined {
    this.#host.logs.serve(rangeFromSpan(transfer.span), copy);
    const { compactRevision, ownUntil, ownBorders, floors } = transfer.history;
    // A restore to a revision stops at the first entry that reaches it.
    this.#versions.skipTo(this.#versions.next);
    this.#save({ transfer: { ...transfer, isServed: true } });
    if (compactRevision > Math.max(0, this.#versions.compactRevision)) {
      this.#versions.compact(compactRevision);
    }
    const { state } = this.#shards;
    const all = [...state.floors, ...floors].toSorted(
      (one, other) => one.revision - other.revision,
    );
    this.#host.replicas.changeShard({
      gaps: this.#gapsWith(transfer),
      ownUntil: Math.max(state.ownUntil, ownUntil),
      ownBorders: [...new Set([...state.ownBorders, ...ownBorders])],
      floors: [...new Map(all.map((floor) => [latin1FromBytes(floor.prefix), floor])).values()],
    });
    return this.#handOver();
  }

  /** Leaves out gaps that are compacted, this shard's own, or of ranges that have left. */
  #gapsWith({ history }: Transfer): readonly RangeGap[] {
    const { compactRevision, gaps: own } = this.#versions;
    const { gaps, self } = this.#shards.state;
    const kept = gaps.filter((gap) =>
      this.#shards.piecesOf(gap).some(({ shard }) => shard.id === self),
    );
    const all = [...kept, ...history.gaps].filter(
      ({ after, before }) =>
        before > compactRevision &&
        !own.some((gap) => gap.after === after && gap.before === before),
    );
    return [
      ...new Map(all.map((gap) => [JSON.stringify([gap.from, gap.to, gap.before]), gap])).values(),
    ];
  }

  #handOver(): undefined {
    this.#host.replicas.changeShard({ isHandedOver: true, isPaused: false });
    this.#host.wakeWatches();
    return undefined;
  }

  /** The move's other shard is lost, so this one serves what it has. */
  #takeOver(transfer: Transfer): undefined {
    const isEmpty = transfer.bytes === 0 && transfer.cursor.logs.length === 0;
    if (!transfer.isSource) return isEmpty ? undefined : this.#serve(transfer, { isWhole: false });
    const failure = "one of the move's shards was given up as lost";
    this.#host.replicas.changeShard({ isHandedOver: false, isPaused: false, failure });
    this.#host.wakeWatches();
    return undefined;
  }

  /** @yields between batches of versions */
  *#follow(): Work<void> {
    const { transfer } = this;
    const { map, self } = this.#shards.state;
    const { move } = map;
    if (transfer !== undefined && transfer.number !== move?.number) this.#end(transfer);
    const isOurs = move?.from === self || move?.to === self;
    if (move?.span !== undefined && isOurs && this.transfer === undefined) {
      this.#begin({ number: move.number, span: move.span, isSource: move.from === self });
    }
    // The range of a lost shard may come back without a move.
    const isOwned = (range: KeyRange): boolean =>
      this.#shards.piecesOf(range).some(({ shard }) => shard.id === self);
    while (this.#state.purges.some((span) => isOwned(rangeFromSpan(span)))) {
      yield* this.#purge(isOwned, Number.POSITIVE_INFINITY);
    }
  }

  /** A whole copy stays where the map wants it; a part of one never does. */
  #end({ span, isSource, isServed }: Transfer): void {
    const isWhole = isSource || isServed;
    const dropped = this.#shards
      .piecesOf(rangeFromSpan(span))
      .filter(({ shard }) => !isWhole || shard.id !== this.#shards.state.self)
      .map(({ range }) => spanFromRange(range));
    for (const piece of dropped) this.#host.logs.drop(rangeFromSpan(piece));
    this.#save({ transfer: undefined, purges: [...this.#state.purges, ...dropped] });
  }

  #begin(given: Pick<Transfer, "number" | "span" | "isSource">): void {
    const range = rangeFromSpan(given.span);
    const { routes } = this.#host.replicas;
    const [replica] = routes.overlapping(range);
    const detail = replica && `${describePrefix(replica)} is replicated; run replica remove first`;
    const baseRevision = this.#stableIn(range);
    const compactRevision = Math.max(0, this.#versions.compactRevision);
    // The pass by revisions would miss writes that arrive below the compacted revision.
    const inDoubt = baseRevision < compactRevision ? this.#host.lockOf(range) : undefined;
    const split = given.isSource ? this.#host.logs.checkWhole(range) : undefined;
    const error =
      detail === undefined
        ? (this.#shards.checkReceived([range]) ?? split ?? inDoubt)
        : new ClusterError("REPLICA_CONFLICT", detail);
    if (error !== undefined) this.#host.replicas.changeShard({ failure: error.message });
    // A shard that was restored from before the range left it still has those keys.
    const stale = given.isSource || error !== undefined ? [] : [given.span];
    for (const span of stale) this.#host.logs.drop(rangeFromSpan(span));
    this.#save({
      transfer: { ...transferWire.empty(), ...given, baseRevision, compactRevision },
      purges: [...this.#state.purges, ...stale],
    });
  }

  /** @yields between batches of versions */
  *#purge(isChosen: (range: KeyRange) => boolean, max: number): Work<void> {
    const { purges } = this.#state;
    const span = purges.find((one) => isChosen(rangeFromSpan(one)));
    if (span === undefined) return;
    const { versions, leases } = this.#host.keyspace;
    const range = rangeFromSpan(span);
    const from = yield* versions.purge(range, { max, removing: (key) => leases.attach(key, 0n) });
    this.#host.endRevision();
    const rest = from === undefined ? [] : [spanFromRange({ from, to: range.to })];
    this.#save({ purges: purges.flatMap((one) => (one === span ? rest : [one])) });
  }

  #save(change: Partial<MovesState>): void {
    this.#host.store.set(stateName, movesStateWire.encode({ ...this.#state, ...change }).slice());
    this.loaded();
  }
}

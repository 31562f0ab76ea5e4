/**
 * Brings a subscriber up to a snapshot without the change log: range-based set reconciliation
 * (Meyer, 2023). A range whose digests differ is divided until it is small, or empty at the
 * subscriber, and is then sent whole. What is sent follows the difference, not the prefix.
 */
import { ClusterError, type KeyRange } from "#cluster/mvcc";
import {
  batchWire,
  boundsOf,
  replicaLimits,
  type Batch,
  type Change,
  type ChangeLog,
  type Chunk,
  type RangeSummary,
} from "#cluster/replicas";
import type { VersionVector } from "#cluster/crdt";
import type { Binding } from "./handshake.ts";
import { linkLimits } from "./limits.ts";
import type { Reply } from "./messages.ts";
import type { Parts } from "./parts.ts";
import { changeOverheadBytes } from "./read-batch.ts";

interface Repairing {
  readonly parts: Parts;
  readonly binding: Binding;
  readonly omitsRevisions: boolean;
  readonly send: (batch: Batch) => Promise<void>;
  /** Resolves with the subscriber's digest of each range. */
  readonly probe: (ranges: Reply["probe"]) => Promise<readonly number[]>;
}

export class Repair {
  /** The log position of the snapshot, which is taken when the repair is created. */
  readonly position: number;
  readonly #seen: VersionVector;
  readonly #generation: number;
  readonly #log: ChangeLog;
  readonly #repairing: Repairing;
  #chunks: Chunk[] = [];
  #bytes = 0;

  constructor(repairing: Repairing) {
    const { replica } = repairing.binding;
    this.#repairing = repairing;
    this.#log = repairing.parts.replicas.log;
    this.position = this.#log.position;
    this.#seen = replica.seen;
    this.#generation = replica.generation;
  }

  /** `verified` is recorded by the subscriber. @throws ClusterError, LinkError */
  async run(verified: number): Promise<void> {
    const { binding, probe } = this.#repairing;
    const open = [...(await this.#summarize(binding.replica.range, Number.POSITIVE_INFINITY))];
    while (open.length > 0) {
      const asked = takeProbe(open);
      const digests = await probe(asked.map(({ range }) => boundsOf(binding.replica, range)));
      for (const [index, { range, digest, count }] of asked.entries()) {
        const theirs = digests[index] ?? 0;
        if (theirs === digest) continue;
        const keysMax = Math.ceil(count / linkLimits.rangeParts);
        if (theirs === 0 || count <= linkLimits.leafKeysMax) await this.#copy(range);
        else open.push(...(await this.#summarize(range, keysMax)));
      }
    }
    const repaired = { generation: this.#generation, verified };
    await this.#flush({ isComplete: true, cursor: this.position, repaired });
  }

  /** The snapshot is not pinned: a repair that outlasts the log starts again, with less to do. */
  #check(): void {
    this.#repairing.binding.assertCurrent();
    if (this.#log.trimmed > this.position) throw new ClusterError("REPLICA_SESSION_OLD");
  }

  #summarize(range: KeyRange, keysMax: number): Promise<readonly RangeSummary[]> {
    this.#check();
    const { omitsRevisions } = this.#repairing;
    const work = this.#log.summarize({ range, position: this.position, omitsRevisions }, keysMax);
    return this.#repairing.parts.inSlices(work, () => this.#check());
  }

  async #copy(range: KeyRange): Promise<void> {
    const { replica } = this.#repairing.binding;
    for (let { from } = range; from < range.to;) {
      this.#check();
      const { to, time, changes } = this.#read({ from, to: range.to });
      this.#chunks.push({ ...boundsOf(replica, { from, to }), time, changes });
      this.#bytes += from.length + to.length + changeOverheadBytes;
      if (this.#bytes >= replicaLimits.batchBytes) await this.#flush({});
      from = to;
    }
  }

  /** Reads from the start of a range until the batch is full. */
  #read(range: KeyRange): { readonly to: string; readonly time: number; changes: Change[] } {
    const changes: Change[] = [];
    let time = 0;
    for (const versions of this.#log.contents({ range, position: this.position })) {
      for (const version of versions) {
        const isFull = this.#bytes >= replicaLimits.batchBytes && changes.length > 0;
        if (isFull) return { to: version.history.key, time, changes };
        const { key, state, time: written } = this.#log.read(version);
        changes.push({ key, state });
        time = Math.max(time, written);
        this.#bytes += key.length + state.length + changeOverheadBytes;
      }
    }
    return { to: range.to, time, changes };
  }

  async #flush(end: Partial<Batch>): Promise<void> {
    const batch = { ...batchWire.empty(), chunks: this.#chunks, seen: this.#seen, ...end };
    [this.#chunks, this.#bytes] = [[], 0];
    await this.#repairing.send(batch);
    await this.#repairing.parts.given.timers.pause();
  }
}

/** The most recently divided ranges, so that few are open at a time. */
function takeProbe(open: RangeSummary[]): readonly RangeSummary[] {
  const taken: RangeSummary[] = [];
  for (let bytes = 0; taken.length < linkLimits.probeRangesMax;) {
    const summary = bytes < linkLimits.probeBytes ? open.pop() : undefined;
    if (summary === undefined) break;
    taken.push(summary);
    bytes += summary.range.from.length + summary.range.to.length;
  }
  return taken;
}

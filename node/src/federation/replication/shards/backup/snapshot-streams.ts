/** Serves this member's table in pages, as it was when the stream was opened. */
import { ClusterError, endless, type KeyRange } from "#cluster/mvcc";
import { isRootEntry, reservationEnded, ShardShare, type TableEntry } from "#cluster/shards";
import { linkLimits } from "../../limits.ts";
import type { ShardLinks } from "../shard-links.ts";
import { pageRequestWire, pageWire, type Page, type PageRequest } from "./messages.ts";

interface Source {
  readonly entries: AsyncIterator<TableEntry, void>;
  next: IteratorResult<TableEntry, void>;
  /** Undefined for the root's other entries. */
  readonly share: ShardShare | undefined;
  readonly facts: Pick<Page, "owned" | "ownUntil" | "gaps">;
}

interface Stream {
  readonly source: Promise<Source>;
  last: { readonly number: number; readonly page: Promise<Uint8Array> } | undefined;
  usedAtMs: number;
}

const everything: KeyRange = { from: "", to: endless };
const pageBytes = 512 * 1024;
/** A page ends after this much of the table, also if little of it is given. */
const scannedBytesMax = 4 * 1024 * 1024;

export class SnapshotStreams {
  readonly #links: ShardLinks;
  readonly #streams = new Map<number, Stream>();

  constructor(links: ShardLinks) {
    this.#links = links;
    links.handle("backup", (body) => this.#answer(pageRequestWire.decode(body)));
  }

  /** An open stream keeps the engine's old files, so an abandoned one is closed. */
  tick(): void {
    const { monotonicMs } = this.#links.parts;
    for (const [id, { usedAtMs }] of this.#streams) {
      if (monotonicMs - usedAtMs > linkLimits.snapshotIdleMsMax) this.#close(id);
    }
  }

  close(): void {
    for (const id of this.#streams.keys()) this.#close(id);
  }

  async #answer(request: PageRequest): Promise<Uint8Array> {
    const { parts } = this.#links;
    if (request.isClosing) this.#close(request.stream);
    if (request.stream === 0) await parts.member.readBarrier();
    if (request.stream === 0 || request.isClosing) {
      return pageWire.encode({ ...pageWire.empty(), revision: parts.clock.floor });
    }
    const stream = this.#streamOf(request);
    stream.usedAtMs = parts.monotonicMs;
    if (stream.last?.number !== request.page) {
      stream.last = { number: request.page, page: stream.source.then((one) => pageOf(one)) };
    }
    return stream.last.page;
  }

  #streamOf({ stream: id, page, revision }: PageRequest): Stream {
    const known = this.#streams.get(id);
    if (known !== undefined) return known;
    if (page > 0) throw new ClusterError("SNAPSHOT_INTERRUPTED", this.#links.shards.self?.name);
    if (this.#streams.size >= linkLimits.snapshotStreamsMax) {
      throw new ClusterError("REQUESTS_TOO_MANY");
    }
    const stream = { source: this.#open(revision), last: undefined, usedAtMs: 0 };
    this.#streams.set(id, stream);
    return stream;
  }

  async #open(revision: number): Promise<Source> {
    const { parts } = this.#links;
    const { member } = parts;
    await member.readBarrier();
    await parts.clock.advance(Math.max(revision, parts.clock.floor));
    const endMs = parts.monotonicMs + linkLimits.forwardMsMax / 2;
    while (member.machine.shards.reservations.lowestIn(everything) <= revision) {
      if (parts.monotonicMs >= endMs || parts.isClosed) throw new ClusterError("KEY_HELD");
      await parts.changed(reservationEnded);
    }
    const facts = this.#facts();
    const missing = this.#links.shards.checkReceived(facts.owned);
    if (missing !== undefined) throw missing;
    const entries = member.savedEntries?.()[Symbol.asyncIterator]();
    if (entries === undefined) throw new ClusterError("REPLICA_PEER_INVALID");
    const next = await entries.next();
    if (JSON.stringify(facts) !== JSON.stringify(this.#facts())) {
      await entries.return?.();
      throw new ClusterError("REPLICA_MOVING");
    }
    const share = revision === 0 ? undefined : new ShardShare({ revision, owned: facts.owned });
    return { entries, next, share, facts };
  }

  #facts(): Source["facts"] {
    const { shards } = this.#links;
    const own = shards.piecesOf(everything).filter(({ shard }) => shard.id === shards.state.self);
    const { ownUntil, floors, gaps } = shards.state;
    return {
      gaps,
      owned: own.map(({ range }) => range),
      // The merged table has no floors.
      ownUntil: Math.max(ownUntil, ...floors.map(({ revision }) => revision + 1)),
    };
  }

  #close(id: number): void {
    const stream = this.#streams.get(id);
    if (stream === undefined) return;
    this.#streams.delete(id);
    this.#links.parts.spawn(stream.source.then(({ entries }) => entries.return?.()));
  }
}

async function pageOf(source: Source): Promise<Uint8Array> {
  const { entries, share, facts } = source;
  const [keys, values]: [Uint8Array[], Uint8Array[]] = [[], []];
  let [bytes, scanned] = [0, 0];
  while (source.next.done !== true && bytes < pageBytes && scanned < scannedBytesMax) {
    const [key, value] = source.next.value;
    const given = share === undefined ? rootValue(source.next.value) : share.of(source.next.value);
    scanned += key.length + value.length;
    if (given !== undefined) {
      keys.push(key);
      values.push(given);
      bytes += key.length + given.length;
    }
    source.next = await entries.next();
  }
  const endedLeases = (share?.takeEndedLeases() ?? []).map((id) => ({ id }));
  const isLast = source.next.done === true;
  return pageWire.encode({ ...facts, keys, values, endedLeases, isLast, revision: 0 }).slice();
}

function rootValue([key, value]: TableEntry): Uint8Array | undefined {
  return isRootEntry(key) ? value : undefined;
}

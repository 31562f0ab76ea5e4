/** A snapshot file with the keys of all shards at one revision. It restores as one cluster. */
import { defined, emptyBytes, equalBytes } from "@pyralog/chain/base";
import type { etcd } from "@pyralog/chain/codec";
import { aboutKey, aboutWire, backupFile } from "#cluster/drivers";
import { ClusterError, stateKey } from "#cluster/mvcc";
import { isWholeKeySpace, MergedTable, type TableEntry } from "#cluster/shards";
import { linkLimits } from "../../limits.ts";
import type { ShardLinks } from "../shard-links.ts";
import { pageRequestWire, pageWire, type Page, type PageRequest } from "./messages.ts";

interface Opened {
  readonly table: MergedTable;
  readonly root: Reader;
  readonly shares: readonly Reader[];
}

/** @yields the file in pieces @throws ClusterError that names a shard which cannot be read */
export async function* wholeSnapshot(links: ShardLinks): AsyncGenerator<Uint8Array> {
  const readers: Reader[] = [];
  const closeAll = (): void => readers.splice(0).forEach((reader) => reader.close());
  try {
    const opened = await links.routed(() => {
      closeAll();
      return open(links, readers);
    });
    yield* backupFile(entriesOf(opened));
  } finally {
    closeAll();
  }
}

/** Every table is opened before any is read, so that no compaction or move comes between. */
async function open(links: ShardLinks, readers: Reader[]): Promise<Opened> {
  const { shards } = links.shards.state.map;
  const start = async (shard: etcd.Shard, revision: number): Promise<Reader> => {
    const reader = new Reader(links, { shard, revision });
    readers.push(reader);
    await reader.turn();
    return reader;
  };
  // Above every write that has been acknowledged.
  for (const { revision } of await Promise.all(shards.map((shard) => ask(links, { shard })))) {
    links.parts.clock.observe(revision);
  }
  const root = await start(defined(shards[0], "a map has a root"), 0);
  const table = new MergedTable(stateIn(root.page));
  links.parts.clock.observe(table.revision);
  const shares = await Promise.all(shards.map((shard) => start(shard, table.revision)));
  for (const { page } of shares) table.include({ ...page, state: stateIn(page) });
  const isWhole = isWholeKeySpace(shares.flatMap(({ page }) => page.owned));
  if (!isWhole || table.isCompacted) throw new ClusterError("REPLICA_MOVING");
  return { table, root, shares };
}

/**
 * The streams take turns, so that none is idle for long.
 * @yields the merged table's entries, in no order
 */
async function* entriesOf({ table, root, shares }: Opened): AsyncGenerator<TableEntry> {
  const mergedShards = shares.slice(1).map(({ shard }) => shard.name);
  const endedLeases = new Set<bigint>();
  for (let left = [root, ...shares]; left.length > 0;) {
    for (const reader of left) {
      for (const { id } of reader.page.endedLeases) endedLeases.add(id);
      yield* entriesIn(reader.page).map((entry) =>
        reader === root ? withShardNames(entry, mergedShards) : table.add(entry),
      );
    }
    left = left.filter(({ page }) => !page.isLast);
    await Promise.all(left.map((reader) => reader.turn()));
  }
  yield* table.end(endedLeases);
}

/** Without the state, which the merged table writes itself. */
function entriesIn({ keys, values }: Page): readonly TableEntry[] {
  return keys
    .map((key, at): TableEntry => [key, values[at] ?? emptyBytes])
    .filter(([key]) => !equalBytes(key, stateKey));
}

function withShardNames([key, value]: TableEntry, mergedShards: readonly string[]): TableEntry {
  if (!equalBytes(key, aboutKey)) return [key, value];
  return [key, aboutWire.encode({ ...aboutWire.decode(value), mergedShards })];
}

/** The state is a table's first entry. */
function stateIn({ keys: [key = emptyBytes], values: [value = emptyBytes] }: Page): Uint8Array {
  if (!equalBytes(key, stateKey)) throw new ClusterError("REPLICA_PEER_INVALID");
  return value;
}

class Reader {
  readonly shard: etcd.Shard;
  page: Page = pageWire.empty();
  readonly #links: ShardLinks;
  readonly #asked: Pick<PageRequest, "stream" | "revision">;
  #next = 0;

  constructor(links: ShardLinks, { shard, revision }: { shard: etcd.Shard; revision: number }) {
    this.#links = links;
    this.shard = shard;
    this.#asked = { stream: links.parts.random(), revision };
  }

  async turn(): Promise<void> {
    this.page = await ask(this.#links, { shard: this.shard, ...this.#asked, page: this.#next++ });
  }

  close(): void {
    const closing = { shard: this.shard, ...this.#asked, isClosing: true };
    this.#links.parts.spawn(ask(this.#links, closing));
  }
}

async function ask(
  links: ShardLinks,
  { shard, ...request }: Partial<PageRequest> & { readonly shard: etcd.Shard },
): Promise<Page> {
  const body = pageRequestWire.encode({ ...pageRequestWire.empty(), ...request });
  const isPage = request.stream !== undefined && request.isClosing !== true;
  const waitMs = isPage ? linkLimits.answerMsMax : linkLimits.describeMsMax;
  const endMs = links.parts.monotonicMs + waitMs;
  return pageWire.decode(
    await links.call(shard, { topic: "backup", body, endMs, isRepeatable: true }),
  );
}

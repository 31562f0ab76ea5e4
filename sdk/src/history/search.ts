/** Walks the matches of an event query, newest first. */
import { ClientError, searchTxs, type FoundTx, type Rpc } from "#client";

/** A transaction's place in the chain. A block's own events come after its transactions. */
export interface Place {
  readonly height: bigint;
  readonly index: number;
}

export const blockIndex = 2 ** 31;

export type Search<Hit extends Place> = (asked: {
  /** The heights to search: more than `above`, up to `top`. */
  readonly above: bigint;
  readonly top: bigint;
  readonly page: number;
  readonly size: number;
}) => Promise<{ readonly total: number; readonly hits: readonly Hit[] }>;

export function isOlder(one: Place, other: Place): boolean {
  return one.height === other.height ? one.index < other.index : one.height < other.height;
}

/**
 * A node counts every match of each request, so after the first the range of heights is cut to
 * about two pages. A whole history then takes time in proportion to its length.
 * @yields the matches before a place
 */
export async function* newestFirst<Hit extends Place>(
  search: Search<Hit>,
  from: { readonly before: Place; readonly size: number },
): AsyncGenerator<Hit, undefined> {
  let { before, size } = from;
  let [top, span, page] = [before.height, before.height, 1];
  while (top > 0n) {
    const above = top > span ? top - span : 0n;
    const found = await search({ above, top, page, size }).catch(unlessTooLarge(size));
    if (found === undefined) {
      [size, page] = [Math.ceil(size / 4), 1];
      continue;
    }
    for (const hit of found.hits) if (isOlder(hit, before)) yield (before = hit);
    const lowest = found.hits.at(-1)?.height;
    if (lowest === undefined || page * size >= found.total)
      [top, span, page] = [above, 4n * span, 1];
    else if (lowest < top) [top, span, page] = [lowest, 2n * (top - lowest), 1];
    else page++;
  }
}

/** The transactions that match a condition such as `message.sender='pyr1…'`, newest first. */
export function matchingTxs(
  rpc: Rpc,
  asked: { readonly condition: string; readonly before: Place; readonly size: number },
): AsyncGenerator<FoundTx, undefined> {
  return newestFirst(async ({ above, top, ...paging }) => {
    const query = `${asked.condition} AND tx.height>${above} AND tx.height<=${top}`;
    const { total, txs: hits } = await searchTxs(rpc, { query, ...paging });
    return { total, hits };
  }, asked);
}

function unlessTooLarge(size: number): (error: unknown) => undefined {
  return (error) => {
    if (size > 1 && error instanceof ClientError && /lower per_page/.test(error.message)) return;
    throw error;
  };
}

/** @yields each place of several streams once, newest first */
export async function* merged<Hit extends Place>(
  streams: readonly AsyncGenerator<Hit, undefined>[],
): AsyncGenerator<Hit, undefined> {
  let heads = await Promise.all(streams.map(async (stream) => (await stream.next()).value));
  for (;;) {
    const [first, ...others] = heads.filter((head) => head !== undefined);
    if (first === undefined) return;
    const newest = others.reduce((best, head) => (isOlder(best, head) ? head : best), first);
    yield newest;
    heads = await Promise.all(
      heads.map(async (head, at) =>
        head === undefined || isOlder(head, newest) ? head : (await streams[at]?.next())?.value,
      ),
    );
  }
}

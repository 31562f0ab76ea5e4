/**
 * The columns of `records()` follow from all records of its prefix. So that a query can read only
 * some, the node keeps what was inferred, in parts, and a later query reads again only the parts
 * whose keys were written since. Only a query that may read the whole prefix gets them.
 */
import type { KeyRange } from "#cluster/mvcc";
import { sqlLimits } from "./limits.ts";
import type { Reply, Summary, SummaryPart } from "./messages.ts";

/** Identifies the state of a prefix in one snapshot. */
export interface Mark {
  /** The same as long as the revisions can be compared. */
  readonly layout: string;
  /** One for each piece of the prefix. */
  readonly revisions: readonly bigint[];
}

interface Entry {
  readonly mark: Mark;
  readonly whole: Summary;
  readonly parts: readonly SummaryPart[];
}

interface Present {
  readonly mark: Mark;
  changedSince(mark: Mark): AsyncIterable<KeyRange>;
}

/** An estimate for the objects of one part. */
const partBytes = 200;

export class Summaries {
  /** By prefix, in the order of their last use. */
  readonly #entries = new Map<string, Entry & { readonly bytes: number }>();
  #bytes = 0;

  async recall(prefix: string, present: Present): Promise<Reply> {
    const entry = this.#entries.get(prefix);
    if (entry === undefined) return {};
    const { whole, parts } = entry;
    const stale = new Set<number>();
    for await (const { from, to } of present.changedSince(entry.mark)) {
      let at = positionOf(parts, from);
      do stale.add(at++);
      while ((parts[at]?.from ?? to) < to);
    }
    if (stale.size > 0) {
      return {
        parts: parts.map((one, at) =>
          stale.has(at) ? { from: one.from, summary: undefined } : one,
        ),
      };
    }
    this.#keep(prefix, { ...entry, mark: present.mark });
    return { whole };
  }

  remember(prefix: string, entry: Entry): void {
    const bytes = [{ from: prefix, summary: entry.whole }, ...entry.parts].reduce(
      (sum, { from, summary }) =>
        sum + partBytes + from.length + (summary ? textLength(summary) : 0),
      entry.mark.layout.length,
    );
    if (bytes <= sqlLimits.summaryBytesMax) this.#keep(prefix, { ...entry, bytes });
  }

  #keep(prefix: string, entry: Entry & { readonly bytes: number }): void {
    this.#drop(prefix);
    this.#entries.set(prefix, entry);
    this.#bytes += entry.bytes;
    for (const oldest of this.#entries.keys()) {
      if (this.#bytes <= sqlLimits.summaryBytesMax) return;
      this.#drop(oldest);
    }
  }

  #drop(prefix: string): void {
    this.#bytes -= this.#entries.get(prefix)?.bytes ?? 0;
    this.#entries.delete(prefix);
  }
}

function textLength({ fields, unreadableKey }: Summary): number {
  return fields.length + unreadableKey.length;
}

/** The last part that begins at or before the key. */
function positionOf(parts: readonly SummaryPart[], key: string): number {
  let [low, high] = [0, parts.length];
  while (high - low > 1) {
    const middle = (low + high) >> 1;
    if ((parts[middle]?.from ?? "") <= key) low = middle;
    else high = middle;
  }
  return low;
}

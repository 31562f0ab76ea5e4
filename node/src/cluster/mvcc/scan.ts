/** Reads whole ranges at one revision, in pages, without the count that each Range would make. */
import { Writer } from "@pyralog/chain/codec";
import { ClusterError } from "./errors.ts";
import type { KeyRange } from "./key-range.ts";
import { checkRevision } from "./read-range.ts";
import { noRow } from "./version-rows.ts";
import type { Versions } from "./versions.ts";

/** Field 2 of a RangeResponse. */
const recordTag = 0x12;
/** A page ends at either bound, so that making one takes a millisecond or two. */
const pageBytes = 192 * 1024;
const pageKeys = 2000;

/** Compactions remove nothing that it sees until it is closed. */
export class Scan {
  readonly revision: number;
  readonly close: () => void;
  readonly #versions: Versions;
  readonly #isReplaced: () => boolean;

  /** Revision zero is the present one. @throws ClusterError */
  constructor(versions: Versions, options: { revision: bigint; isReplaced: () => boolean }) {
    const error = checkRevision(versions, options.revision);
    if (error !== undefined) throw error;
    const release = versions.pin(versions.compactRevision);
    if (release === undefined) throw new ClusterError("REVISION_COMPACTED");
    this.revision = options.revision > 0n ? Number(options.revision) : versions.revision;
    this.close = release;
    this.#versions = versions;
    this.#isReplaced = options.isReplaced;
  }

  /** @yields encoded RangeResponses with records only; some may be empty @throws ClusterError */
  *pages(range: KeyRange): Generator<Uint8Array, void> {
    const before = { main: this.revision + 1, sub: 0 };
    const writer = new Writer();
    for (let { from } = range, isDone = false; !isDone;) {
      if (this.#isReplaced()) throw new ClusterError("STATE_REPLACED");
      writer.clear();
      const last = this.#fill(writer, { range: { from, to: range.to }, before });
      isDone = last === undefined;
      from = `${last}\0`;
      yield writer.finish();
    }
  }

  /** Returns the last key of a full page; undefined at the end of the range. */
  #fill(
    writer: Writer,
    { range, before }: { range: KeyRange; before: { main: number; sub: number } },
  ): string | undefined {
    let keys = 0;
    for (const batch of this.#versions.batches(range)) {
      for (const history of batch) {
        const row = history.rowBefore(before);
        if (row !== noRow) {
          writer.uint32(recordTag);
          writer.bytes(this.#versions.encoded(row));
        }
        if (++keys === pageKeys || writer.position >= pageBytes) return history.key;
      }
    }
    return undefined;
  }
}

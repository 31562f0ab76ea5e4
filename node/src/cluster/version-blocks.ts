/**
 * What versions wrote, some kilobytes of it together: in memory until a checkpoint, then as one
 * entry of the engine. The engine takes as long for a small entry as for a large one, and memory
 * that is one piece costs nothing to keep: an entry and an array for each version would be most of
 * what a write costs.
 */
import { concatBytes, defined } from "@pyralog/chain/base";
import type { TableWrite } from "#ports";
import { Numbered } from "./numbered.ts";
import { placeFromVersionKey, versionKey } from "./table-keys.ts";
import {
  headerBytes,
  recordAt,
  recordBytesMax,
  recordsIn,
  RecordSlab,
  type Place,
  type Written,
} from "./version-records.ts";

/** The engine's last checkpoint. */
export interface CommittedValues {
  getSync(key: Uint8Array): Uint8Array | undefined;
}

/** Versions that were written one after another. The first one's place names the engine's entry. */
interface VersionBlock extends Place {
  readonly number: number;
  /** With those that were removed since it was last written. */
  count: number;
  /** Until the engine has them. */
  bytes: Uint8Array | undefined;
}

type Placed = Place & { readonly block: number };

/** A read takes a whole block from the engine. What is larger has a block for itself. */
const blockBytes = 4096;
/** For the versions of one revision, which are often read together as well. */
const revisionBlockBytes = 16 * 1024;
const slabBytes = 256 * 1024;
/**
 * What a block counts for that lost versions. All of them are read and written in one turn, so they
 * must not be too many; but the longer they wait, the fewer are written twice.
 */
const shrunkBytes = 1024;

export class VersionBlocks {
  readonly #committed: CommittedValues;
  readonly #all = new Numbered<VersionBlock>();
  /** Those that the next checkpoint writes, new or not, with the versions that each has lost. */
  #changed = new Map<VersionBlock, Place[]>();
  #slab = new RecordSlab(0);
  /** The one that takes the next version, and where in the slab it begins. */
  #open: VersionBlock | undefined;
  #openAt = 0;
  /** The last one that came from the engine: ranges and watches read neighbours in turn. */
  #fetched: { readonly block: VersionBlock; readonly bytes: Uint8Array } | undefined;

  constructor(committed: CommittedValues) {
    this.#committed = committed;
  }

  /** Takes a copy of what a version wrote; they come in their order. */
  add(written: Written): { readonly block: number; readonly length: number } {
    const block = this.#blockFor(written);
    const slab = this.#slab;
    const start = slab.used + headerBytes;
    slab.write(written);
    block.count++;
    return { block: block.number, length: slab.used - start };
  }

  /** One that the engine has. Answers with its number. */
  load(key: Uint8Array, count: number): number {
    return this.#create(placeFromVersionKey(key), count).number;
  }

  /**
   * Blocks may come and go between two steps. Removed versions stay in them until a checkpoint.
   * @yields the bytes of each block that begins by this revision
   */
  *until(revision: number): Generator<Uint8Array, undefined> {
    for (const block of this.#all.all()) if (block.main <= revision) yield this.#bytesOf(block);
  }

  /** The version's KeyValue, as a view of much more. */
  read(version: Placed): Uint8Array {
    return recordAt(this.#bytesOf(this.#all.get(version.block)), version).subarray(headerBytes);
  }

  /** The next checkpoint writes the block without it. Answers with what that adds to it. */
  remove({ block: number, main, sub }: Placed): number {
    const block = this.#all.get(number);
    const lost = this.#changed.get(block);
    if (lost === undefined) this.#changed.set(block, [{ main, sub }]);
    else lost.push({ main, sub });
    return lost === undefined ? shrunkBytes : 0;
  }

  /** The changed blocks, and what to call when they are in the engine. */
  takeWrites(): { readonly writes: readonly TableWrite[]; readonly saved: () => void } {
    this.#close();
    const changed = this.#changed;
    this.#changed = new Map();
    const writes = Array.from(changed, ([block, lost]) => this.#write(block, lost));
    const saved = (): void => {
      for (const block of changed.keys()) block.bytes = undefined;
      this.#fetched = undefined;
    };
    return { writes, saved };
  }

  #blockFor(written: Written): VersionBlock {
    const length = recordBytesMax(written);
    const end = this.#slab.used + length;
    const hasRoom = end <= this.#slab.bytes.length;
    const bytesMax = written.sub === 0 ? blockBytes : revisionBlockBytes;
    if (this.#open !== undefined && hasRoom && end - this.#openAt <= bytesMax) return this.#open;
    this.#close();
    if (!hasRoom) this.#slab = new RecordSlab(Math.max(slabBytes, length));
    this.#open = this.#create(written, 0);
    this.#openAt = this.#slab.used;
    this.#changed.set(this.#open, []);
    return this.#open;
  }

  #create({ main, sub }: Place, count: number): VersionBlock {
    return this.#all.add((number) => ({ number, main, sub, count, bytes: undefined }));
  }

  #close(): void {
    if (this.#open !== undefined) this.#open.bytes = this.#bytesOf(this.#open);
    this.#open = undefined;
  }

  #write(block: VersionBlock, lost: readonly Place[]): TableWrite {
    const key = versionKey(block);
    block.count -= lost.length;
    if (block.count === 0) {
      this.#all.remove(block);
      return { key };
    }
    if (lost.length > 0) block.bytes = without(this.#bytesOf(block), lost);
    return { key, value: this.#bytesOf(block) };
  }

  #bytesOf(block: VersionBlock): Uint8Array {
    if (block === this.#open) return this.#slab.bytes.subarray(this.#openAt, this.#slab.used);
    if (block.bytes !== undefined) return block.bytes;
    if (this.#fetched?.block !== block) {
      const bytes = this.#committed.getSync(versionKey(block));
      this.#fetched = { block, bytes: defined(bytes, "the engine has what the index names") };
    }
    return this.#fetched.bytes;
  }
}

function without(block: Uint8Array, lost: readonly Place[]): Uint8Array {
  const lastFirst = lost.toSorted((one, other) =>
    one.main === other.main ? other.sub - one.sub : other.main - one.main,
  );
  const kept: Uint8Array[] = [];
  for (const { main, sub, record } of recordsIn(block)) {
    const next = lastFirst.at(-1);
    if (next?.main === main && next.sub === sub) lastFirst.pop();
    else kept.push(record);
  }
  return concatBytes(kept);
}

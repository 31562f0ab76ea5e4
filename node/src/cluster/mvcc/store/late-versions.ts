/**
 * The order by revision of late versions: those that were added below the store's revision, by a
 * transaction over several shards or by a move. Their blocks are in the order of arrival.
 */
import type { Entry } from "../pages/leaf.ts";
import type { Tree } from "../pages/tree.ts";
import type { Place, Row } from "../version-records.ts";

/** The keys of the index's second tree. */
export const listed = { blocks: "", lateBlocks: "l", lateVersions: "o" } as const;

const first: Place = { main: 0, sub: 0 };
const subMax = 2 ** 31;

export function isLate({ main, blockMain }: Row): boolean {
  return blockMain > main;
}

export class LateVersions {
  readonly #tree: Tree;
  #isEmpty: boolean | undefined;

  constructor(tree: Tree) {
    this.#tree = tree;
  }

  /** May stay false after the last one is removed. */
  get isEmpty(): boolean {
    return (this.#isEmpty ??= this.after(first) === undefined);
  }

  after(place: Place): Entry | undefined {
    return this.#tree.after(listed.lateVersions, place);
  }

  /** Places repeat only in revisions from before the shards had common ones. */
  freeSub(place: Place): number {
    if (this.#at(place) === undefined) return place.sub;
    const last = this.#tree.until(listed.lateVersions, { main: place.main, sub: subMax });
    return (last ?? place).sub + 1;
  }

  add(entry: Entry): void {
    this.#isEmpty = false;
    this.#tree.insert(listed.lateVersions, { ...entry, isLive: false, isCreation: false });
  }

  /** A version that came below the compacted revision is not listed. */
  remove(row: Row): void {
    const found = this.#at(row);
    if (found?.blockMain !== row.blockMain || found.blockSub !== row.blockSub) return;
    this.#tree.remove(listed.lateVersions, row);
  }

  #at(place: Place): Entry | undefined {
    const found = this.#tree.until(listed.lateVersions, place);
    return found?.main === place.main && found.sub === place.sub ? found : undefined;
  }
}

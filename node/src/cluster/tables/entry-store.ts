/**
 * Index entries as keys of the engine, under those that the next checkpoint writes. Indexed values
 * come in any order, which the engine's log-structured tree absorbs. In the machine's own B+ trees
 * each entry would read and write a page.
 */
import { bytesFromLatin1, latin1FromBytes } from "@pyralog/chain/base";
import { SortedEntries, type CommittedValues, type KeyRange } from "#cluster/mvcc";
import type { TableWrite } from "#ports";
import type { Entry } from "./index-entries.ts";

interface Change {
  readonly key: string;
  /** Undefined for a deletion. */
  value: string | undefined;
}

/** Entries that one step takes from the engine, and from each layer of changes. */
const runLength = 128;
/** Estimated memory of a change beyond its characters. */
const changeBytes = 100;

export class EntryStore {
  unsavedBytes = 0;
  readonly #committed: CommittedValues;
  #unsaved = new SortedEntries<Change>();
  #saving = new SortedEntries<Change>();

  constructor(committed: CommittedValues) {
    this.#committed = committed;
  }

  get(key: string): string | undefined {
    const change = this.#unsaved.find(key) ?? this.#saving.find(key);
    if (change !== undefined) return change.value;
    const stored = this.#committed.getSync(bytesFromLatin1(key));
    return stored && latin1FromBytes(stored);
  }

  /** An undefined value deletes. */
  set(key: string, value: string | undefined): void {
    const change = this.#unsaved.find(key);
    if (change !== undefined) return void (change.value = value);
    this.#unsaved.insert({ key, value });
    this.unsavedBytes += key.length + (value?.length ?? 0) + changeBytes;
  }

  /**
   * A run of entries is read at once: only those already yielded may change between steps.
   * @yields the entries of the range, whose bounds are bytes, in order
   */
  *within({ from, to }: KeyRange): Generator<Entry, undefined> {
    for (let next = from; next < to;) {
      const range = { from: next, to };
      const layers = [this.#stored(range), runOf(this.#saving, range), runOf(this.#unsaved, range)];
      // Beyond the end of a full run, that layer may have more.
      const ends = layers.flatMap((run) => run[runLength - 1]?.key ?? []).map((key) => `${key}\0`);
      const end = ends.reduce((least, one) => (one < least ? one : least), to);
      const merged = new Map(layers.flat().map(({ key, value }) => [key, value]));
      for (const [key, value] of [...merged].toSorted(([one], [other]) => (one < other ? -1 : 1))) {
        if (key < end && value !== undefined) yield [key, value];
      }
      next = end;
    }
  }

  takeWrites(): { readonly writes: Iterable<TableWrite>; readonly saved: () => void } {
    [this.#saving, this.#unsaved, this.unsavedBytes] = [this.#unsaved, new SortedEntries(), 0];
    const saved = (): void => void (this.#saving = new SortedEntries());
    return { writes: writesOf(this.#saving), saved };
  }

  #stored({ from, to }: KeyRange): readonly Change[] {
    const range = { from: bytesFromLatin1(from), to: bytesFromLatin1(to), limit: runLength };
    return (this.#committed.scanSync?.(range) ?? []).map(([key, value]) => ({
      key: latin1FromBytes(key),
      value: latin1FromBytes(value),
    }));
  }
}

function runOf(changes: SortedEntries<Change>, range: KeyRange): readonly Change[] {
  const run: Change[] = [];
  for (const change of changes.within(range)) if (run.push(change) === runLength) break;
  return run;
}

function* writesOf(changes: SortedEntries<Change>): Generator<TableWrite, undefined> {
  for (const { key: name, value } of changes.within({ from: "" })) {
    const key = bytesFromLatin1(name);
    yield value === undefined ? { key } : { key, value: bytesFromLatin1(value) };
  }
}

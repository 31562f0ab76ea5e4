/** The table entries of all logs, under those that the next checkpoint writes. */
import { bytesFromLatin1, emptyBytes } from "@pyralog/chain/base";
import { joined, type CommittedValues, type KeyRange } from "#cluster/mvcc";
import { EntryStore } from "#cluster/tables";
import type { TableWrite } from "#ports";

/** Undefined is a deletion. */
type Changes = Map<string, Uint8Array | undefined>;

/** Estimated memory of a change beyond its bytes. */
const changeBytes = 150;

export class LogTable {
  /** The key index: names without values, which are read in order. */
  readonly #index: EntryStore;
  /** New names of the index. Sorting them would slow a put, so only a read does it. */
  #names: string[] = [];
  #savingNames: readonly string[] = [];
  readonly #committed: CommittedValues;
  #unsaved: Changes = new Map();
  #saving: Changes = new Map();
  #unsavedBytes = 0;

  constructor(committed: CommittedValues) {
    this.#committed = committed;
    this.#index = new EntryStore(committed);
  }

  get unsavedBytes(): number {
    return this.#unsavedBytes + this.#index.unsavedBytes;
  }

  get(name: string): Uint8Array | undefined {
    if (this.#unsaved.has(name)) return this.#unsaved.get(name);
    if (this.#saving.has(name)) return this.#saving.get(name);
    return this.#committed.getSync(bytesFromLatin1(name));
  }

  set(name: string, value: Uint8Array | undefined): void {
    this.#unsaved.set(name, value);
    this.#unsavedBytes += changeBytes + (value?.length ?? 0);
  }

  addName(name: string): void {
    this.#names.push(name);
    this.#unsavedBytes += changeBytes + name.length;
  }

  removeName(name: string): void {
    this.#sorted().set(name, undefined);
  }

  names(range: KeyRange): ReturnType<EntryStore["within"]> {
    return this.#sorted().within(range);
  }

  takeWrites(): ReturnType<EntryStore["takeWrites"]> {
    [this.#saving, this.#unsaved, this.#unsavedBytes] = [this.#unsaved, new Map(), 0];
    [this.#savingNames, this.#names] = [this.#names, []];
    const index = this.#index.takeWrites();
    const saved = (): void => {
      index.saved();
      [this.#saving, this.#savingNames] = [new Map(), []];
    };
    const parts = [index.writes, writesOfNames(this.#savingNames), writesOf(this.#saving)];
    return { writes: joined(parts), saved };
  }

  #sorted(): EntryStore {
    for (const name of this.#savingNames) this.#index.set(name, "");
    for (const name of this.#names) this.#index.set(name, "");
    [this.#savingNames, this.#names] = [[], []];
    return this.#index;
  }
}

function* writesOfNames(names: readonly string[]): Generator<TableWrite, undefined> {
  for (const name of names) yield { key: bytesFromLatin1(name), value: emptyBytes };
}

function* writesOf(changes: Changes): Generator<TableWrite, undefined> {
  for (const [name, value] of changes) {
    const key = bytesFromLatin1(name);
    yield value === undefined ? { key } : { key, value };
  }
}

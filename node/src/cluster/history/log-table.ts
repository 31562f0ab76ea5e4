/** The table entries of all logs, under those that the next checkpoint writes. */
import { bytesFromLatin1 } from "@pyralog/chain/base";
import { joined, type CommittedValues } from "#cluster/mvcc";
import { EntryStore } from "#cluster/tables";
import type { TableWrite } from "#ports";

/** Undefined is a deletion. */
type Changes = Map<string, Uint8Array | undefined>;

/** Estimated memory of a change beyond its bytes. */
const changeBytes = 150;

export class LogTable {
  /** Names without values, which are read in order. */
  readonly keyIndex: EntryStore;
  readonly #committed: CommittedValues;
  #unsaved: Changes = new Map();
  #saving: Changes = new Map();
  #unsavedBytes = 0;

  constructor(committed: CommittedValues) {
    this.#committed = committed;
    this.keyIndex = new EntryStore(committed);
  }

  get unsavedBytes(): number {
    return this.#unsavedBytes + this.keyIndex.unsavedBytes;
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

  takeWrites(): ReturnType<EntryStore["takeWrites"]> {
    [this.#saving, this.#unsaved, this.#unsavedBytes] = [this.#unsaved, new Map(), 0];
    const index = this.keyIndex.takeWrites();
    const saved = (): void => {
      index.saved();
      this.#saving = new Map();
    };
    return { writes: joined([index.writes, writesOf(this.#saving)]), saved };
  }
}

function* writesOf(changes: Changes): Generator<TableWrite, undefined> {
  for (const [name, value] of changes) {
    const key = bytesFromLatin1(name);
    yield value === undefined ? { key } : { key, value };
  }
}

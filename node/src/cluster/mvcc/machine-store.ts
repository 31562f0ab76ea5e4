/** Small state saved with checkpoints: leases, alarms, users and roles, each under a prefix. */
import { InFlight } from "@pyralog/chain/base";
import { bytes, message, string } from "@pyralog/chain/codec";
import type { TableWrite } from "#ports";
import { SortedEntries } from "./sorted-entries.ts";
import { longNoteKey, noteKey, tableKeyBytesMax } from "./table-keys.ts";

export interface MachineStore {
  get(name: string): Uint8Array | undefined;
  set(name: string, value: Uint8Array): void;
  delete(name: string): void;
  /** The entries with the prefix, sorted by name. The store may change while they are used. */
  scan(prefix: string): readonly (readonly [string, Uint8Array])[];
}

interface Note {
  readonly key: string;
  value: Uint8Array;
  /** For a note that the table has never had: the number of saves before its creation. */
  readonly createdAfter: number;
}

const stored = -1;

const longNoteWire = message("pyralog.cluster.LongNote", { name: string(1), value: bytes(2) });

export class Notes implements MachineStore {
  readonly #notes = new SortedEntries<Note>();
  /** Undefined marks a deletion. */
  #unsaved = new InFlight<string, Uint8Array | undefined>();
  #saves = 0;
  #diverted: { readonly prefix: string; readonly load: (value: Uint8Array) => void } | undefined;

  /** Notes with the prefix are loaded by their owner and not kept here; it saves with `write`. */
  divert(prefix: string, load: (value: Uint8Array) => void): void {
    this.#diverted = { prefix, load };
  }

  write(name: string, value: Uint8Array | undefined): void {
    this.#unsaved.set(name, value);
  }

  get(name: string): Uint8Array | undefined {
    return this.#notes.find(name)?.value;
  }

  set(name: string, value: Uint8Array): void {
    this.#keep({ key: name, value, createdAfter: this.#unsaved.has(name) ? stored : this.#saves });
    this.write(name, value);
  }

  delete(name: string): void {
    // Most results of forwarded writes come and go between two checkpoints.
    if (this.#notes.find(name)?.createdAfter === this.#saves) this.#unsaved.delete(name);
    else this.write(name, undefined);
    this.#notes.remove(name);
  }

  scan(prefix: string): readonly (readonly [string, Uint8Array])[] {
    const found: (readonly [string, Uint8Array])[] = [];
    for (const { key, value } of this.#notes.within({ from: prefix })) {
      if (!key.startsWith(prefix)) break;
      found.push([key, value]);
    }
    return found;
  }

  load(name: string, value: Uint8Array): void {
    this.#keep({ key: name, value, createdAfter: stored });
  }

  #keep(note: Note): void {
    const { key: name, value } = note;
    if (this.#diverted && name.startsWith(this.#diverted.prefix)) return this.#diverted.load(value);
    const known = this.#notes.find(name);
    if (known === undefined) this.#notes.insert(note);
    else known.value = value;
  }

  /** Loads the value of an entry under a `longNoteKey`. */
  loadLong(encoded: Uint8Array): void {
    const { name, value } = longNoteWire.decode(encoded);
    this.load(name, value);
  }

  takeWrites(): readonly TableWrite[] {
    const writes = Array.from(this.#unsaved.entries(), ([name, value]) => writeOf(name, value));
    this.#unsaved = new InFlight();
    this.#saves++;
    return writes;
  }
}

/** A name of any length can be saved: a committed entry must never fail a checkpoint. */
function writeOf(name: string, value: Uint8Array | undefined): TableWrite {
  const plain = noteKey(name);
  const isLong = plain.length > tableKeyBytesMax;
  const key = isLong ? longNoteKey(name) : plain;
  if (value === undefined) return { key };
  return { key, value: isLong ? longNoteWire.encode({ name, value }) : value };
}

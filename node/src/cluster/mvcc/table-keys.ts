/**
 * The machine's key layout in the engine. The state sorts first, so that a load knows the compacted
 * revision before it reads a version.
 */
import { bytesFromText, concatBytes, emptyBytes, textFromBytes } from "@pyralog/chain/base";
import { sha256 } from "@pyralog/chain/crypto";
import { int32At, revisionAt, type Place } from "./version-records.ts";

const letterBytes = 1;
const letters = {
  state: "a",
  longNote: "l",
  map: "m",
  note: "n",
  outside: "o",
  replica: "r",
  history: "u",
  version: "v",
  secondary: "w",
  index: "x",
} as const;
const versionLetter = letters.version.charCodeAt(0);

/** Starts the key of each entry of a table's secondary index. */
export const secondaryLetter: string = letters.secondary;

/** Starts the key of each entry of a history log. */
export const historyLetter: string = letters.history;

export const versionKeyBytes: number = letterBytes + 12;

/** RocksDB's binding takes keys of 4,096 bytes, and the table's generation uses four. */
export const tableKeyBytesMax = 4092;

export const stateKey: Uint8Array = bytesFromText(letters.state);

/** The key prefix of the second store, the change log of replicated prefixes. */
export const replicaKeyPrefix: Uint8Array = bytesFromText(letters.replica);

/** Shares the state's prefix, so that a release without feature levels fails on it and stops. */
export const featureLevelKey: Uint8Array = bytesFromText(`${letters.state}level`);

/** `to` is exclusive. */
export interface TableRange {
  readonly from: Uint8Array;
  readonly to: Uint8Array;
}

export interface StoreKeys {
  /** The prefix of the store's state and blocks. */
  readonly store: Uint8Array;
  readonly state: Uint8Array;
  /** The prefix of its index pages. Releases without an index skip that letter. */
  readonly index: Uint8Array;
}

export const keyspaceKeys: StoreKeys = {
  store: emptyBytes,
  state: stateKey,
  index: bytesFromText(`${letters.index}k`),
};
export const changeLogKeys: StoreKeys = {
  store: replicaKeyPrefix,
  state: concatBytes([replicaKeyPrefix, stateKey]),
  index: bytesFromText(`${letters.index}r`),
};

const rangeOf = (from: string, to: string): TableRange => ({
  from: bytesFromText(from),
  to: bytesFromText(to),
});

/** The entries that a machine keeps in memory. It reads the others on demand. */
export const loadedRanges: readonly TableRange[] = [
  rangeOf("", letters.map),
  rangeOf(letters.note, letters.outside),
  rangeOf("p", letters.replica + letters.version),
  rangeOf("s", letters.history),
];

/** All entries but the index, which is derived from them. */
export const primaryRange: TableRange = rangeOf("", letters.index);

export type TableEntryKind = keyof typeof letters | "featureLevel";

const kinds = new Map<string, TableEntryKind>(
  (
    [
      "version",
      "index",
      "secondary",
      "history",
      "note",
      "map",
      "longNote",
      "outside",
      "replica",
    ] as const
  ).map((kind) => [letters[kind], kind]),
);

export function kindOfEntry(key: Uint8Array): TableEntryKind | undefined {
  const letter = String.fromCharCode(key[0] ?? 0);
  if (letter !== letters.state) return kinds.get(letter);
  return key.length === letterBytes ? "state" : "featureLevel";
}

/** Big-endian revision and sub-revision, so that keys sort in write order. */
export function versionKey({ main, sub }: Place, store: Uint8Array = emptyBytes): Uint8Array {
  const at = store.length;
  const key = new Uint8Array(at + versionKeyBytes);
  key.set(store);
  key[at] = versionLetter;
  const high = Math.floor(main / 0x1_0000_0000);
  // A DataView would move the short array out of V8's heap, which costs more than all the rest.
  for (let byte = 0; byte < 4; byte++) {
    const shift = 24 - 8 * byte;
    key[at + 1 + byte] = high >>> shift;
    key[at + 5 + byte] = main >>> shift;
    key[at + 9 + byte] = sub >>> shift;
  }
  return key;
}

/** The store's blocks that begin at the place or later. */
export function rangeOfBlocks(store: Uint8Array, from: Place): TableRange {
  const to = concatBytes([store, Uint8Array.of(versionLetter + 1)]);
  return { from: versionKey(from, store), to };
}

const pageIdBytes = 7;

/** Page zero is the index's head. */
export function pageKey(index: Uint8Array, id: number): Uint8Array {
  const key = new Uint8Array(index.length + pageIdBytes);
  key.set(index);
  for (let at = key.length - 1, rest = id; rest > 0; rest = Math.floor(rest / 256)) {
    key[at--] = rest % 256;
  }
  return key;
}

/** The pages from that id on. */
export function rangeOfPages(index: Uint8Array, from: number): TableRange {
  return { from: pageKey(index, from), to: concatBytes([index, Uint8Array.of(0xff)]) };
}

export function placeFromVersionKey(key: Uint8Array): Place {
  return { main: revisionAt(key, letterBytes), sub: int32At(key, letterBytes + 8) };
}

export function noteKey(name: string): Uint8Array {
  return bytesFromText(letters.note + name);
}

/** Replaces a note key that is too long for the engine; the value then carries the name. */
export function longNoteKey(name: string): Uint8Array {
  return concatBytes([bytesFromText(letters.longNote), sha256(bytesFromText(name))]);
}

export function noteFromKey(key: Uint8Array): string {
  return textFromBytes(key.subarray(letterBytes));
}

/** A page of the `StoredMap`; page zero is its header. */
export function mapKey(page: number): Uint8Array {
  return bytesFromText(letters.map + page.toString(36));
}

export function outsideKey(key: Uint8Array): Uint8Array {
  return concatBytes([bytesFromText(letters.outside), key]);
}
